using System.Runtime.CompilerServices;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>Grafana reads all files of its provisioning directory together. It does not start if two data sources are
/// marked as the default one. If two have the same name, one replaces the other.</summary>
public sealed class GrafanaFilesTests
{
    private static readonly string Provisioning = Path.GetFullPath(
        Path.Combine(Here(), "../../../../ops/grafana/provisioning")
    );

    /// <summary>A data source that most installations already have.</summary>
    private const string Existing = """
        apiVersion: 1
        datasources:
          - name: Prometheus
            type: prometheus
            url: http://localhost:9090
            isDefault: true
        """;

    [Fact]
    public void DataSources_BesideAnExistingOne_HaveOneDefaultAndDifferentNames()
    {
        string[] files =
        [
            Existing,
            .. Directory.EnumerateFiles(Path.Combine(Provisioning, "datasources")).Select(File.ReadAllText),
        ];
        var lines = files.SelectMany(f => f.Split('\n')).Select(l => l.Trim()).ToArray();

        Assert.Single(lines, "isDefault: true");
        var names = lines.Where(l => l.StartsWith("- name: ", StringComparison.Ordinal)).ToArray();
        Assert.Equal(files.Length, names.Distinct().Count());
    }

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
