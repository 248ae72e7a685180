using Drcm.Node.Host.Logging;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Reading;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>Each level of cm.cfg and of the command line shows what its description says.</summary>
public sealed class LogDetailTests
{
    [Theory]
    [InlineData("log_level = 0", "", LogLevel.Warning, LogLevel.Warning)]
    [InlineData("log_level = 1", "", LogLevel.Information, LogLevel.Information)]
    [InlineData("log_level = 2", "", LogLevel.Debug, LogLevel.Information)]
    [InlineData("log_level = 3", "", LogLevel.Debug, LogLevel.Information)]
    [InlineData("log_level = 4", "", LogLevel.Debug, LogLevel.Debug)]
    [InlineData("log_level = 5", "", LogLevel.Debug, LogLevel.Debug)]
    [InlineData("debug = 0\ndebug_level = 5", "", LogLevel.Information, LogLevel.Information)]
    [InlineData("debug = 1\ndebug_level = 1", "", LogLevel.Debug, LogLevel.Information)]
    [InlineData("debug = 1\ndebug_level = 5", "", LogLevel.Debug, LogLevel.Debug)]
    [InlineData("log_level = 5", "--log-level=0", LogLevel.Warning, LogLevel.Warning)]
    [InlineData("log_level = 1", "--debug", LogLevel.Debug, LogLevel.Information)]
    [InlineData("log_level = 1", "-v -D", LogLevel.Debug, LogLevel.Information)]
    [InlineData("log_level = 1", "--debug-level=4", LogLevel.Debug, LogLevel.Debug)]
    public void Of_FileAndCommandLine_ShowsOursAndTheEngines(string keys, string words, LogLevel ours, LogLevel engines)
    {
        var file = CmConfigReader.Read($"[CM_SERVER]\n{keys}\n");

        var detail = LogDetail.Of(
            DaemonArguments.Parse(words.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Logging(file.Local)
        );

        Assert.Equal((ours, engines), (LogDetail.Least(detail), LogDetail.LeastOfEngine(detail)));
    }
}
