using Drcm.Node.Host.Files;
using Drcm.StateMachine;

namespace Drcm.Node.Spool.Storage;

/// <summary>Gives each run of the daemon a number greater than all before, even if the spool was wiped or the wall
/// clock was set back. The number is the greater of "stored + 1" and the milliseconds since 1970. Flushed before it is
/// used.</summary>
internal static class IncarnationFile
{
    /// <summary>A day in the year 9999. drcm never writes a greater number, and a number after it might not be
    /// greater.</summary>
    private const long Max = 253_402_214_400_000;

    /// <summary>Room for later runs with a former spool, which other nodes know and the log does not.</summary>
    private const long Unlogged = 1_000;

    /// <exception cref="StartupException">The file does not contain a valid number.</exception>
    public static Incarnation Next(string spoolDir, TimeProvider wallClock)
    {
        var path = PathIn(spoolDir);
        var stored = 0L;
        if (
            File.Exists(path)
            && (
                !long.TryParse(
                    File.ReadAllText(path).Trim(),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out stored
                )
                || stored > Max
            )
        )
            throw new StartupException(
                $"{path}: not the number of an incarnation",
                "remove the file; the next incarnation then follows the clock"
            );
        var next = Math.Max(stored + 1, wallClock.GetUtcNow().ToUnixTimeMilliseconds());
        Write(spoolDir, next);
        return new Incarnation(next);
    }

    /// <summary>Makes the next number greater than that of a run with a former spool, whose clock was ahead.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public static void ContinueAfter(string spoolDir, Incarnation former) => Write(spoolDir, former.Value + Unlogged);

    private static string PathIn(string spoolDir) => Path.Combine(spoolDir, "incarnation");

    private static void Write(string spoolDir, long number) =>
        new ReservedFile(PathIn(spoolDir)).Replace(
            Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture) + "\n")
        );
}
