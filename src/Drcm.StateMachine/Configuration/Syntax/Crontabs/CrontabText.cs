namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>Converts a crontab that was saved on another system to the form that cron needs: no byte order mark, no
/// carriage returns, no UTF-16, and a line end after the last line.</summary>
public static class CrontabText
{
    private const string Utf8Mark = "\u00EF\u00BB\u00BF";
    private const string LittleEndianMark = "\u00FF\u00FE";
    private const string BigEndianMark = "\u00FE\u00FF";

    /// <param name="text">One character for each byte of the file (Latin-1). The result has the same form.</param>
    public static string Normal(string text)
    {
        if (text.StartsWith(LittleEndianMark, StringComparison.Ordinal))
            text = Narrow(text, Encoding.Unicode);
        else if (text.StartsWith(BigEndianMark, StringComparison.Ordinal))
            text = Narrow(text, Encoding.BigEndianUnicode);
        else if (text.StartsWith(Utf8Mark, StringComparison.Ordinal))
            text = text[Utf8Mark.Length..];
        if (text.Contains('\r'))
            text = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        return text.Length == 0 || text[^1] == '\n' ? text : text + "\n";
    }

    private static string Narrow(string text, Encoding wide) =>
        Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(wide.GetString(Encoding.Latin1.GetBytes(text[2..]))));
}

/// <summary>The two kinds of crontabs that cron reads.</summary>
public enum CrontabForm
{
    /// <summary>A file in <c>/etc/cron.d</c>, with a user before each command.</summary>
    System,

    /// <summary>The crontab of one user, in cron's spool. The file has the name of the user.</summary>
    User,
}

public static class CrontabForms
{
    /// <summary>Directories in which the crons of Debian, Red Hat and SUSE keep the crontabs of users. Files in every
    /// other directory have a user field.</summary>
    private static readonly string[] UserDirectories = ["/cron/crontabs", "/spool/cron", "/cron/tabs"];

    public static CrontabForm Of(string installLocation)
    {
        var location = installLocation.TrimEnd('/');
        return UserDirectories.Any(d => location.EndsWith(d, StringComparison.Ordinal))
            ? CrontabForm.User
            : CrontabForm.System;
    }
}
