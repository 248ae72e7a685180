using Drcm.Node.Host.Native;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>A directory of one test. Its disposal waits for guards that still write there, because guards outlive their
/// daemons.</summary>
internal sealed class TemporaryDirectory : IDisposable
{
    public string Root { get; } = Directory.CreateTempSubdirectory("drcm-").FullName;

    public string this[string name] => Path.Combine(Root, name);

    public string Write(string name, string text, bool isProgram = false)
    {
        if (isProgram)
            ProgramFile.Write(this[name], text);
        else
            File.WriteAllText(this[name], text);
        return this[name];
    }

    public string Make(string name) => Directory.CreateDirectory(this[name]).FullName;

    public void Dispose()
    {
        foreach (
            var id in Directory
                .EnumerateDirectories("/proc")
                .Select(Path.GetFileName)
                .Where(n => char.IsAsciiDigit(n![0]))
                .Select(n => int.Parse(n!, CultureInfo.InvariantCulture))
        )
        {
            if (!IsGuardHere(id))
                continue;
            _ = Posix.Kill(id, Posix.SigKill);
            // A process that has ended and is not yet reaped has no command line, and writes nothing.
            SpinWait.SpinUntil(() => !IsGuardHere(id), TimeSpan.FromSeconds(10));
        }
        try
        {
            Directory.Delete(Root, recursive: true);
        }
        catch (IOException)
        {
            // A process that an ended daemon had just started still writes here. Both go with the run.
        }
    }

    private bool IsGuardHere(int id)
    {
        try
        {
            return File.ReadAllText($"/proc/{id}/cmdline").Split('\0') is [_, "guard", "--run-dir", var directory, ..]
                && directory.StartsWith($"{Root}/", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }
}
