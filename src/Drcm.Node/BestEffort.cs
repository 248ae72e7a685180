namespace Drcm.Node;

/// <summary>Work on files that the caller can do without. It may fail because a file is missing, or because the disk or
/// the system refuses.</summary>
internal static class BestEffort
{
    /// <returns><paramref name="otherwise"/>, if the work failed.</returns>
    public static T Read<T>(Func<T> read, T otherwise)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return otherwise;
        }
    }

    /// <param name="failed">Called with the reason if the work failed.</param>
    /// <returns>Whether the work succeeded.</returns>
    public static bool Do(Action work, Action<string>? failed = null)
    {
        try
        {
            work();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            failed?.Invoke(e.Message);
            return false;
        }
    }
}
