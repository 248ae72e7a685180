namespace Drcm.TestGuard;

/// <summary>A folder that replaces <c>/proc</c>: the kernel's trigger, which is an ordinary file there, and the
/// namespaces of two processes.</summary>
internal sealed class ProcFolder
{
    private readonly string _root;

    /// <param name="directory">Where the folder is created.</param>
    /// <param name="first">Namespaces of process 1: pid and net; null: they cannot be read.</param>
    /// <param name="own">The same for the process that asks.</param>
    public ProcFolder(string directory, (string Pid, string Net)? first, (string Pid, string Net)? own)
    {
        _root = In(directory);
        Link("1", first);
        Link("self", own);
        File.WriteAllText(Trigger, "");
    }

    /// <summary>Path of the file that has what was written to the trigger.</summary>
    public string Trigger => Path.Combine(_root, "sysrq-trigger");

    public static string In(string directory) => Path.Combine(directory, "proc");

    private void Link(string process, (string Pid, string Net)? namespaces)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_root, process, "ns")).FullName;
        if (namespaces is not var (pid, net))
            return;
        File.CreateSymbolicLink(Path.Combine(folder, "pid"), pid);
        File.CreateSymbolicLink(Path.Combine(folder, "net"), net);
    }
}
