using Drcm.StateMachine.Configuration.Syntax.Crontabs;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Crontabs;

/// <summary>Crontabs that Debian's cron and cronie treat differently.</summary>
public sealed class CronRulesTests
{
    private static readonly CronRules Debian = CronRules.Debian with { HasUser = IsKnown };
    private static readonly CronRules Cronie = CronRules.Cronie with { HasUser = IsKnown };

    [Theory]
    [InlineData(
        "10 4 * * * tar cf a.tar /srv",
        "there is no user tar on this host; the word after the times names one"
    )]
    [InlineData("10 4 * * * ghost true", "there is no user ghost on this host; the word after the times names one")]
    [InlineData("10 4 * * * DB_PW=secret psql", "the line has no user")]
    [InlineData("0 10 4 * * * root true", "the line has six times, and cron knows no seconds")]
    [InlineData("@Daily root true", "@Daily is not a time that cron knows")]
    [InlineData("-10 4 * * * root true", "its minute cannot be read")]
    [InlineData("0 4 * * fri-sun root true", "its day of week cannot be read")]
    [InlineData("10 4 * * *\u00C2\u00A0root true", "a no-break space stands between its times")]
    [InlineData("10 4 * * * root -n true", "Debian's cron knows no -n, and takes it as the command")]
    [InlineData("PLACE=", "PLACE has no value")]
    [InlineData("PLACE = \t", "PLACE has no value")]
    [InlineData("PLACE=\"open", "the quote in the value of PLACE does not end")]
    [InlineData("PLACE=\"two\" words", "the value of PLACE continues after its quote")]
    [InlineData("PLACE='it''s'", "the value of PLACE continues after its quote")]
    [InlineData("'PLACE=a' = b", "its minute cannot be read")]
    [InlineData("TWO WORDS = b", "its minute cannot be read")]
    public void Read_LineThatDebianIgnores_IsAFault(string line, string what) =>
        Assert.Equal(what, Assert.Single(Crontab.Read(line + "\n", CrontabForm.System, Debian).Faults).What);

    [Theory]
    [InlineData("-10 4 * * * root true")]
    [InlineData("0 4 * * fri-sun root true")]
    public void Read_LineThatOnlyCronieTakes_IsAJob(string line) =>
        Assert.Single(Crontab.Read(line + "\n", CrontabForm.System, Cronie).Jobs);

    [Theory]
    [InlineData("PLACE=\"\"", "PLACE", "")]
    [InlineData(" 'MY PLACE' = ' a b ' ", "MY PLACE", " a b ")]
    [InlineData("PLACE=two \"words\"", "PLACE", "two \"words\"")]
    [InlineData("PLACE=a=b # c", "PLACE", "a=b # c")]
    public void Read_LineThatSetsAVariable_IsInTheEnvironmentOfTheJobsBelow(string line, string name, string value)
    {
        var read = Crontab.Read($"{line}\n@daily root true\n", CrontabForm.System, Debian);
        Assert.Empty(read.Faults);
        Assert.Equal([new(name, value)], Assert.Single(read.Jobs).Environment);
    }

    /// <summary>cronie leaves out only the line, so the variable is not set.</summary>
    [Theory]
    [InlineData("PLACE=", true, 0)]
    [InlineData("PLACE=\"open", false, 1)]
    public void Read_LineThatDebianIgnores_CronieRunsTheJobs(string line, bool isSet, int faults)
    {
        var read = Crontab.Read($"{line}\n@daily root true\n", CrontabForm.System, Cronie);
        Assert.Equal(faults, read.Faults.Length);
        Assert.Equal(isSet, Assert.Single(read.Jobs).Value("PLACE") is not null);
    }

    /// <summary>Debian's cron reads 998 characters, and the value loses its second quote.</summary>
    [Fact]
    public void Read_QuotedValueThatIsTooLong_IsAFault()
    {
        var line = $"PLACE=\"{new string('a', 1000)}\"\n";
        Assert.Equal(
            "the line has more than 998 characters",
            Assert.Single(Crontab.Read(line, CrontabForm.System, Debian).Faults).What
        );
        Assert.Empty(Crontab.Read(line.Replace("\"", "", StringComparison.Ordinal), CrontabForm.System, Debian).Faults);
        Assert.Empty(Crontab.Read(line, CrontabForm.System, Cronie).Faults);
    }

    [Fact]
    public void Wrap_OptionBeforeTheCommand_StaysAnOptionOfCronie()
    {
        Assert.Equal(
            "10 4 * * * root -n /g -- 'true -n'\n",
            CrontabGuard.Wrap("10 4 * * * root -n true -n\n", CrontabForm.System, ["/g"], Cronie).Text
        );
        Assert.Equal(
            "the line has no command",
            Assert.Single(Crontab.Read("10 4 * * * root -n\n", CrontabForm.System, Cronie).Faults).What
        );
    }

    [Fact]
    public void Wrap_OneBadLine_CronieRunsTheOthers()
    {
        const string text = "10 4 * * * ghost true\n20 4 * * * root true\n";
        Assert.Equal("", CrontabGuard.Wrap(text, CrontabForm.System, ["/g"], Debian).Text);
        Assert.Equal(
            "10 4 * * * ghost true\n20 4 * * * root /g -- 'true'\n",
            CrontabGuard.Wrap(text, CrontabForm.System, ["/g"], Cronie).Text
        );
    }

    [Theory]
    [InlineData("jobs.daily", true)]
    [InlineData("jobs daily", true)]
    [InlineData("jobs_daily-2", false)]
    public void NameFault_DotOrBlank_IsIgnoredByDebian(string file, bool isIgnored)
    {
        Assert.Equal(isIgnored, Debian.NameFault(file) is not null);
        Assert.Null(Cronie.NameFault(file));
    }

    [Theory]
    [InlineData("\u00EF\u00BB\u00BF10 4 * * * root true\r\n")]
    [InlineData("10 4 * * * root true\r")]
    [InlineData("10 4 * * * root true")]
    [InlineData("\u00FF\u00FE1\00\0 \04\0 \0*\0 \0*\0 \0*\0 \0r\0o\0o\0t\0 \0t\0r\0u\0e\0\n\0")]
    public void Normal_SavedElsewhere_IsWhatCronReads(string text) =>
        Assert.Equal("10 4 * * * root true\n", CrontabText.Normal(text));

    [Theory]
    [InlineData("/usr/sbin/cron", "ID=debian", "Debian's cron")]
    [InlineData("/usr/sbin/cron", "ID=\"opensuse-leap\"", "cronie")]
    [InlineData("/usr/sbin/crond", "ID=\"rhel\"", "cronie")]
    [InlineData("/usr/sbin/crond", "ID=alpine", "this cron")]
    [InlineData("/usr/sbin/fcron", null, "this cron")]
    public void Of_Host_IsItsCron(string program, string? release, string name) =>
        Assert.Equal(name, CronRules.Of(path => path == program, release).Name);

    private static bool IsKnown(string user) => user == "root";
}
