using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>A real daemon finds that an installed crontab differs from its template.</summary>
[Calm]
public sealed class EditedTemplateTests : IDisposable
{
    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Installed => File.ReadAllText(_directory["cron.d/apps"]);

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("apps", "0 4 * * *", false)]
    [InlineData("apps", "SHELL=/bin/csh\n0 4 * * *", true)]
    [InlineData("cron.d/apps", "0 4 * * *", true)]
    public async Task Monitor_FileIsEdited_FailsUnlessItIsAGoodTemplate(string file, string when, bool fails)
    {
        Directory.CreateDirectory(_directory["cron.d"]);
        await File.WriteAllTextAsync(_directory["apps"], $"0 3 * * * {Me.User} true\n", Test);
        _directory.Write(
            $"""
            {_directory.Nodes(1)}node_crontabs = apps
            crontabs_check = 1
            [CM_CRONTABS]
            apps, {_directory["apps"]}, {_directory["cron.d"]}, {ResourceScripts.PathOf("crontab.sh")}
            """
        );
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("resource.started", Test);

        await File.WriteAllTextAsync(_directory["new"], $"{when} {Me.User} true\n", Test);
        File.Move(_directory["new"], _directory[file], overwrite: true);

        if (fails)
            await daemon.UntilSaidAsync("resource.failed", Test);
        else
            await Wait.UntilAsync(() => Installed.Contains(when, StringComparison.Ordinal), Test);
        Assert.Equal(0, await daemon.TerminateAsync(Test));
        Assert.Equal(fails, daemon.Text.Contains("resource.failed", StringComparison.Ordinal));
    }
}
