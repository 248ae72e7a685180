using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Node.Service.Joining;

/// <summary>This node's scripts and templates that a configuration names.</summary>
/// <param name="LeftOut">Those that cannot travel.</param>
internal sealed record FileBundle(ImmutableArray<TravellingFile> Files, ImmutableArray<FileCopy> LeftOut)
{
    public static string DirectoryOf(NodeIdentity identity) => Path.GetDirectoryName(identity.ConfigFile)!;

    /// <param name="isWitness">Only what a witness needs.</param>
    public static FileBundle Read(NodeIdentity identity, ClusterDefinition definition, bool isWitness)
    {
        var (directory, files, leftOut) = (DirectoryOf(identity), new List<TravellingFile>(), new List<FileCopy>());
        foreach (var path in TravellingFiles.Named(definition, directory, isWitness))
            BestEffort.Do(() => Add(path), why => leftOut.Add(new(identity.Id.Value, path, CopyOutcome.LeftOut, why)));
        return new FileBundle([.. files], [.. leftOut]);

        void Add(string path)
        {
            var file = ReadFile(path, directory);
            if (files.Count == TravellingFiles.CountMax)
                throw new IOException($"at most {TravellingFiles.CountMax} files travel");
            if (files.Sum(f => f.Content.Length) + file.Content.Length > TravellingFiles.TotalBytesMax)
                throw new IOException($"at most {TravellingFiles.TotalBytesMax} bytes travel in all");
            files.Add(file);
        }
    }

    /// <exception cref="IOException">The message says why the file cannot travel.</exception>
    private static TravellingFile ReadFile(string path, string directory)
    {
        var facts = FileFacts.Of(path, followsLink: false) ?? throw new IOException("it does not exist");
        var folders = TravellingFiles.FoldersOf(path, directory);
        if (folders.Append(path).FirstOrDefault(p => new FileInfo(p).LinkTarget is not null) is { } link)
            throw new IOException(link == path ? "it is a link" : $"{link} is a link");
        if (!facts.IsRegular)
            throw new IOException("it is not a regular file");
        var rights = RightsOf(path);
        if (TravellingFiles.WhyNot(path, directory, rights.Mode) is { } why)
            throw new IOException(why);
        return new TravellingFile(
            path,
            LimitedFile.Bytes(path, TravellingFiles.BytesMax),
            rights,
            [.. folders.Select(RightsOf)]
        );
    }

    private static FileRights RightsOf(string path) => new(File.GetUnixFileMode(path), Ownership.Of(path).Names);
}
