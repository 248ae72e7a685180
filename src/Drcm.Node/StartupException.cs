namespace Drcm.Node;

/// <summary>The daemon cannot start. Printed as <c>drcmd: error: what; remedy</c>, exit status 1.</summary>
internal sealed class StartupException : Exception
{
    public StartupException(string what, string remedy, Exception? inner = null)
        : base($"{what}; {remedy}", inner) { }

    /// <summary>For causes whose message already contains the remedy.</summary>
    public StartupException(Exception cause)
        : base(cause.Message, cause) { }

    /// <summary>Uses a file without which the daemon cannot start.</summary>
    /// <param name="what">What cannot be done if the file is missing, or the disk or the system refuses. The reason is
    /// added.</param>
    /// <exception cref="StartupException">The file cannot be used.</exception>
    public static T Unless<T>(Func<T> use, string what, string remedy)
    {
        try
        {
            return use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"{what}: {e.Message}", remedy, e);
        }
    }
}
