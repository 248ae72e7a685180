namespace Drcm.Cli.Shell.Output;

/// <summary>Standard error, for a command that has to go on when its terminal is gone.</summary>
internal static class ErrorOutput
{
    public static void Say(string line)
    {
        try
        {
            Console.Error.WriteLine(line);
        }
        catch (IOException)
        {
            // Nobody is left to read it.
        }
    }
}
