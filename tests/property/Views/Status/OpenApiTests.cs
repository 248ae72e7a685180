using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Service.Http;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>ops/openapi/drcm.json describes what the program serves. Its paths are written by hand;
/// <c>DRCM_REWRITE=1</c> writes its schemas.</summary>
public sealed class OpenApiTests
{
    private static readonly string Description = Path.Combine(InterfaceList.Root, "ops", "openapi", "drcm.json");

    private static readonly JsonSerializerOptions Readable = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly JsonNode _api = JsonNode.Parse(File.ReadAllText(Description))!;

    [Fact]
    public async Task Paths_WithTheirParameters_AreThoseThatTheProgramReads()
    {
        var described = _api["paths"]!
            .AsObject()
            .SelectMany(path =>
                (path.Value!["get"]!["parameters"]?.AsArray() ?? [])
                    .Where(p => $"{p!["in"]}" == "query")
                    .Select(p => $"GET {path.Key}?{p!["name"]}=")
                    .Append($"GET {path.Key}")
            );

        var served = await HttpQuestions.AllAsync();

        Assert.Equal(served.Distinct().Order(StringComparer.Ordinal), described.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Schemas_All_AreThoseOfTheSerialiser()
    {
        var json = ControlJson.Default;
        var schemas = OpenApiSchemas.Of(
            json.ClusterStatus,
            json.EventLine,
            json.ForecastAnswer,
            AuditJson.Default.AuditJsonOwners,
            HealthJson.Default.NodeHealth
        );
        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1")
        {
            _api["components"]!["schemas"] = schemas;
            File.WriteAllText(Description, _api.ToJsonString(Readable) + "\n");
        }

        Assert.True(
            JsonNode.DeepEquals(schemas, _api["components"]!["schemas"]),
            "The fields of an answer have changed. DRCM_REWRITE=1 writes them to ops/openapi/drcm.json."
        );
        var named = _api["paths"]!
            .ToJsonString()
            .Split("#/components/schemas/")
            .Skip(1)
            .Select(rest => rest.Split('"')[0]);
        Assert.All(named, name => Assert.True(schemas.ContainsKey(name), name));
    }
}
