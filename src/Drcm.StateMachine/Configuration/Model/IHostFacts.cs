using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Facts about the host that a check may use. Implementations never throw: what they cannot examine counts as
/// absent.</summary>
public interface IHostFacts
{
    /// <summary>What <c>uname -n</c> prints.</summary>
    string Hostname { get; }

    bool IsRoot { get; }

    /// <summary>True in a container from an image of drcm.</summary>
    bool IsContainer => false;

    /// <summary>True if libnftables is installed, so that the kernel can gate floating addresses.</summary>
    bool HasNftables { get; }

    /// <summary>The addresses on the host's interfaces, in the form of
    /// <see cref="Syntax.Addresses.TryNormalize"/>.</summary>
    ImmutableArray<HostAddress> Addresses { get; }

    /// <summary>True if the kernel knows an interface by this name, or by this alternative name.</summary>
    bool HasInterface(string name);

    /// <summary>The file or directory at an absolute path, after symbolic links; null if there is none, or if it cannot
    /// be examined.</summary>
    HostPath? Stat(string path);

    /// <summary>Content of a file, one character for each byte (Latin-1); null if it cannot be read, or is larger than
    /// such a file may be.</summary>
    string? Read(string path);

    /// <summary>Content of a small file, unchanged; null: it cannot be read.</summary>
    byte[]? ReadBytes(string path);

    /// <summary>The <see cref="Uses.HostUses.Properties"/> that systemd has for a unit, one line <c>Property=value</c>
    /// each; null if systemd does not run this host.</summary>
    string? ShowUnit(string unit);

    /// <summary>Runs the fence agent at an absolute path for its metadata, for at most
    /// <see cref="AgentMetadata.Timeout"/>.</summary>
    AgentMetadata AskAgent(string path);

    /// <summary>Files in a directory, sorted.</summary>
    ImmutableArray<string> Names(string directory);

    /// <summary>Runs the OCF agent at an absolute path for its metadata, for at most
    /// <see cref="OcfMetadata.Timeout"/>.</summary>
    OcfMetadata AskOcf(string path);

    /// <summary>Output and errors of a program that only shows something; empty if the host does not have it.</summary>
    string Show(string program, params string[] arguments) => "";

    /// <summary>Bytes that are free on the disk of a directory, and its size; null if that is not known.</summary>
    (long Free, long Size)? RoomAt(string directory) => null;

    /// <summary>True if the directory is on a file system that is mounted read-only.</summary>
    bool IsReadOnly(string directory) => false;

    /// <summary>Has an OCF agent check its parameters on this host; changes nothing.</summary>
    /// <param name="environment"><c>NAME=value</c>.</param>
    /// <returns>What is wrong; null if nothing is.</returns>
    string? Validate(string path, ImmutableArray<string> environment);
}

/// <param name="IsDirectory">False for a file of any kind.</param>
/// <param name="IsReadable">True if the process that asks can read it.</param>
/// <param name="Mode">Permission bits.</param>
/// <param name="Length">Bytes; 0 for a directory.</param>
public sealed record HostPath(bool IsDirectory, bool IsReadable, UnixFileMode Mode, long Length);

/// <param name="Interface">Without an alias.</param>
public readonly record struct HostAddress(string Interface, string Address, int PrefixLength);
