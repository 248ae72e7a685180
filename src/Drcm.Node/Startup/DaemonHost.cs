using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Logging;
using Drcm.Node.Host.Memory;
using Drcm.Node.Host.Native;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Drcm.Node.Startup;

/// <summary>Reads the daemon's settings, and runs the daemon until it has to end.</summary>
internal static class DaemonHost
{
    /// <summary>Most lines that wait for the journal: more than a takeover of a thousand resources logs.</summary>
    private const int ConsoleLinesMax = 10_000;

    /// <exception cref="StartupException">The daemon cannot start. Exclusive resources that an earlier run left here
    /// have been released.</exception>
    public static async Task<int> RunAsync(DaemonArguments arguments)
    {
        // Comes first, because the lease of the former daemon is running out.
        DaemonPriority.Take();
        MemoryLock.Keep();
        using var signals = new ServiceSignals();
        var identity = IdentityReader.Read(arguments);
        // The exporter for OpenTelemetry makes its own connections.
        if (!identity.Local.OtlpEndpoint.StartsWith("https:", StringComparison.OrdinalIgnoreCase))
            HostAuthorities.HideFromRuntime();
        IdentityReader.PrepareRunDirectory(identity.Local);
        using var instance = DaemonLocks.TakeRunDirectory(identity.Local.RunDir);
        try
        {
            IdentityReader.PrepareLastingDirectories(identity.Local);
            using var spool = DaemonLocks.TakeSpool(identity.Local.SpoolDir);
            var applied = AppliedConfiguration.Read(identity.Local.SpoolDir);
            if (applied?.Places?.UseRule is { } rule && rule != identity.Definition.UseRule)
                identity = identity with { Definition = identity.Definition with { UseRule = rule } };
            identity = identity with { Places = await ChosenPlaces.FindAsync(identity, applied) };
            return await RunAsync(arguments, identity, applied, signals);
        }
        catch (Exception e) when (e is StartupException or LogDamagedException or TransportUnavailableException)
        {
            using var loggers = LoggerFactory.Create(AddConsole);
            await new Leftovers(identity, loggers).ReleaseAsync();
            if (e is StartupException)
                throw;
            if (e is TransportUnavailableException && OpenFiles.OnPort("tcp", identity.Places.TcpPort) is { } holder)
                throw new StartupException(e.Message, $"{holder} holds the port", e);
            throw new StartupException(e);
        }
    }

    private static async Task<int> RunAsync(
        DaemonArguments arguments,
        NodeIdentity identity,
        AppliedConfiguration? applied,
        ServiceSignals signals
    )
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new HostApplicationBuilderSettings { DisableDefaults = true }
        );
        var detail = new CurrentDetail(LogDetail.Of(identity.Local));
        using var writer = new LogWriter();
        var file = AddLogging(builder, identity.Local, detail, writer);
        builder.Services.AddSystemd();
        builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        builder.Services.AddSingleton(identity);
        builder.Services.AddSingleton(s =>
            DaemonAssembly.Assemble(identity, applied, s.GetRequiredService<ILoggerFactory>(), writer)
        );
        builder.Services.AddSingleton<Daemon>();
        // Added before the daemon, so that it ends after the daemon and also watches a handover.
        builder.Services.AddHostedService(s => new ServiceWatchdog(
            s.GetRequiredService<DaemonParts>().Loop,
            s.GetService<ISystemdNotifier>(),
            TimeProvider.System
        ));
        builder.Services.AddHostedService(s => new HostWatch(
            identity.Id,
            FileFacts.RealPath(identity.Local.RunDir),
            s.GetRequiredService<DaemonParts>().Loop,
            new ClockWait()
        ));
        builder.Services.AddHostedService(s => s.GetRequiredService<Daemon>());
        using var host = builder.Build();
        var loggers = host.Services.GetRequiredService<ILoggerFactory>();
        var logger = loggers.CreateLogger("configuration");
        ConfigurationReport.Write(identity.Config, identity.ConfigFile, logger);
        foreach (var fault in BestEffort.Read(() => KeyFaults(identity), []))
            logger.LogWarning("{Line}", $"{fault.What}; {fault.Remedy}");
        if (DaemonPriority.Refusal is { } error)
            logger.LogWarning(
                "the host refuses drcmd a real-time priority ({Error}), so it may lose its lease on a busy host; "
                    + "give it CAP_SYS_NICE and real-time runtime in its control group, or raise dead_node_count",
                error
            );
        await new Leftovers(identity, loggers).SweepCrontabsAsync();
        var daemon = host.Services.GetRequiredService<Daemon>();
        var reload = new Reload(
            arguments,
            identity,
            host.Services.GetRequiredService<DaemonParts>(),
            file,
            detail,
            loggers.CreateLogger<Reload>()
        );
        (signals.Reload, signals.ChangeDetail) = (reload.Run, reload.ChangeDetail);
        await host.RunAsync();
        if (daemon.Refusal is { } refusal)
            throw refusal;
        return daemon.IsDismissed ? Service.Commands.Dismissal.ExitCode : daemon.ExitCode;
    }

    /// <summary>Always logs to the console, and to the file unless <c>enable_logging</c> is off. Both have the same
    /// level of detail.</summary>
    /// <returns>The file; null: there is none.</returns>
    private static RotatingFile? AddLogging(
        HostApplicationBuilder builder,
        LocalSettings local,
        CurrentDetail detail,
        LogWriter writer
    )
    {
        builder.Logging.AddFilter(detail.Includes);
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
        // Program reports a failed start once, with its remedy.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting", LogLevel.None);
        AddConsole(builder.Logging);
        if (!local.EnableLogging)
            return null;
        var file = new RotatingFile(
            Path.Combine(local.LogDir, local.LogFileName),
            local.MaxLogSize,
            local.NumLogsToKeep
        );
        // The log of a killed daemon is kept, because people will want to read it.
        if (local.ClearLog)
            file.BeginAnew();
        builder.Logging.AddProvider(new FileLoggerProvider(file, writer, TimeProvider.System));
        return file;
    }

    /// <summary>Adds a console logger that drops lines while the journal takes none. By default, the node loop would
    /// wait for the journal.</summary>
    private static void AddConsole(ILoggingBuilder logging) =>
        logging
            .AddConsole(o =>
                (o.QueueFullMode, o.MaxQueueLength) = (ConsoleLoggerQueueFullMode.DropWrite, ConsoleLinesMax)
            )
            .AddSimpleConsole(o =>
            {
                o.SingleLine = true;
                o.IncludeScopes = false;
                o.TimestampFormat = "HH:mm:ss.fff ";
            });

    /// <summary>Checks who may read the key, and whether the original's hash beside it matches. A missing hash is no
    /// fault.</summary>
    private static ImmutableArray<Diagnostic> KeyFaults(NodeIdentity identity)
    {
        var key = AuthKeyRules.KeyPathOf(identity.KeyedBy);
        var hash = AuthKeyRules.HashPathOf(identity.KeyedBy);
        var faults = AuthKeyRules.Check(key, File.GetUnixFileMode(key), identity.AuthKey.Length);
        if (AuthKeyRules.CheckText(key, identity.AuthKey) is { } typed)
            faults = faults.Add(typed);
        return File.Exists(hash) && AuthKeyRules.CheckHash(key, identity.AuthKey, File.ReadAllText(hash)) is { } fault
            ? faults.Add(fault)
            : faults;
    }
}
