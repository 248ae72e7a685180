using System.Runtime.CompilerServices;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>Two hosts with a stand-in for DRBD: both disks are up to date, and no host is primary.</summary>
internal sealed class DrbdHosts : IDisposable
{
    private const UnixFileMode Program = (UnixFileMode)0x1ed;

    private readonly TemporaryDirectory _directory = new();

    public DrbdHosts(params string[] hosts)
    {
        foreach (var name in new[] { "drbdadm", "drbdsetup", "modinfo", "mkfs.ext4" })
            ProgramFile.Copy(Path.Combine(TestData, "drbdadm"), _directory[name]);
        foreach (var host in hosts)
        {
            _directory.Make(host);
            this[$"{host}/role"] = "Secondary";
            this[$"{host}/disk"] = "UpToDate";
        }
        // Hosts that run as another user read it as well.
        File.SetUnixFileMode(_directory.Root, Program);
    }

    public static string TestData { get; } = FolderOf();

    /// <summary>The folder of the programs.</summary>
    public string Programs => _directory.Root;

    /// <summary>A part of the state, as the stand-in names it; null: it is not there.</summary>
    public string? this[string name]
    {
        get => File.Exists(_directory[name]) ? File.ReadAllText(_directory[name]).TrimEnd() : null;
        set
        {
            if (value is null)
                File.Delete(_directory[name]);
            else
                File.WriteAllText(_directory[name], $"{value}\n");
        }
    }

    public void Dispose() => _directory.Dispose();

    private static string FolderOf([CallerFilePath] string here = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(here)}/../../../testdata/drbd");
}
