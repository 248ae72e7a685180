using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Property.Tests.Configuration;

/// <summary>A cm.cfg that uses every key of every section. Values that can refer to something outside of the file refer
/// to a substitute: a program, a directory, or a port on loopback.</summary>
internal static class EveryKey
{
    /// <summary>Keys that are not in <see cref="Known"/> get the first value that the reader accepts, so that a new key
    /// is used automatically.</summary>
    /// <exception cref="InvalidOperationException">No value fits a new key. Add one to <see cref="Known"/>.</exception>
    public static string Text(string program, string directory, int port)
    {
        var text = WithEveryKind(
            Known(program, directory, port),
            new StandIn(1, "any", directory, program, "root:root")
        );
        string[] values =
        [
            program,
            $"{directory}/other",
            $"http://127.0.0.1:{port}/",
            "127.0.0.6",
            "yes",
            "1",
            "2",
            "10",
            "1000",
            "1000000",
            "auto",
            "none",
            "off",
            "script",
            "root",
        ];
        foreach (var section in KeyTable.All)
        {
            foreach (var key in section.Keys.Concat(section.Reserved).Where(key => !Has(text, section.Name, key)))
            {
                text = values.SelectMany(value => With(text, section.Name, key, value)).FirstOrDefault(IsSound)
                    ?? throw new InvalidOperationException(
                        $"no value fits {section.Name} {key}: write one into {nameof(EveryKey)}.{nameof(Known)}"
                    );
            }
        }
        return text;
    }

    /// <summary>Adds a resource of each kind that the demo plays and the text lacks, with its home on alpha and its
    /// backup on beta.</summary>
    public static string WithEveryKind(string text, StandIn values)
    {
        foreach (
            var kind in KindLayout.All.Where(k =>
                k.CanBePlayed && !text.Contains($"[{k.Section}]\n", StringComparison.Ordinal)
            )
        )
        {
            var check = $"{kind.CheckKey} = {kind.CheckInterval.TotalSeconds}";
            text =
                text.Replace(
                        "nodename = alpha\n",
                        $"nodename = alpha\n{check}\n{kind.HomeKey} = any\n",
                        StringComparison.Ordinal
                    )
                    .Replace(
                        "nodename = beta\n",
                        $"nodename = beta\n{check}\n{kind.BackupKey} = alpha:any\n",
                        StringComparison.Ordinal
                    ) + $"[{kind.Section}]\nany, {string.Join(", ", kind.StandIn(values))}\n";
        }
        return text;
    }

    private static bool IsSound(string text) =>
        CmConfigReader.Read(text) is { Definition: not null } file
        && file.Diagnostics.All(d => d.Severity != Severity.Error);

    private static bool Has(string text, string section, string key) =>
        CmConfigReader
            .Cut(text)
            .Where(s => $"[{s.Name.Text}]" == section)
            .SelectMany(s => s.Lines)
            .Any(l =>
                l.KeyAndValue()?.Key.Text == key
                || l.Values().Any(v => v.Text.StartsWith($"{key}=", StringComparison.Ordinal))
            );

    /// <summary>The text with the key added to the section. If the section consists of rows, there is one text for each
    /// row, with the key added to that row.</summary>
    private static IEnumerable<string> With(string text, string section, string key, string value)
    {
        if (section is "[CM_SERVER]" or "[CM_NODE]")
            return [text.Replace($"{section}\n", $"{section}\n{key} = {value}\n", StringComparison.Ordinal)];
        var start = text.IndexOf($"{section}\n", StringComparison.Ordinal) + section.Length + 1;
        var rows = text[start..].Split('\n').TakeWhile(row => !row.StartsWith('['));
        return rows.Select(row =>
            text[..start] + text[start..].Replace($"{row}\n", $"{row}, {key}={value}\n", StringComparison.Ordinal)
        );
    }

    private const string AddressOptions = "arp_probe=no, reset_connections=no";

    private static string MailLogin(string directory) => $"tls=starttls, user=root, password_file={directory}/password";

    /// <summary>Values that fit together. Keys that a rehearsal follows have their defaults.</summary>
    private static string Known(string program, string directory, int port) =>
        $"""
            [CM_SERVER]
            keep_alive_interval_ms = 100
            dead_node_count = 30
            lease_ms = 1800
            stop_budget_ms = 900
            election_timeout_ms = 1500
            initdead = 10
            failback = auto
            self_fence = watchdog
            watchdog = {directory}/watchdog
            arbitration_ip = 127.0.0.9
            otlp_endpoint = http://127.0.0.1:{port}
            [CM_IPADDRS]
            web, 198.51.100.8, 32, lo, {program}
            [CM_SERVICES]
            site, {program}, {program}
            shop, {program}-shop, {program}
            [CM_CRONTABS]
            jobs, {directory}/template, {directory}/cron.d, {program}
            [CM_APPLICATIONS]
            worker, root:root, {program} start, {program} stop, {program} watch
            [CM_POSTGRES]
            orders, {directory}/orders
            [CM_GROUPS]
            trade, service:shop
            [CM_OPTIONS]
            cron:jobs, catch_up=once
            service:site, foreign=stop, answers=http://127.0.0.1:{port}/up
            postgres:orders, sync=always, replication_tls=verify-ca, replication_ca={program}
            application:worker, status_program={program} status, restart=always, stop_at_boot=yes
            ip:web, {AddressOptions}, with=check:answers, exclusive=yes, migration_threshold=3, failback=auto
            [CM_CHECKS]
            answers, {program}, check_interval=60, expect=all
            [CM_REPLICATION]
            files, ip:web, {directory}/files, mirror, every=1, key={directory}/key, port={port}
            more, ip:web, {directory}/more, copy, owners=name, exclude=*.tmp, via=beta:127.0.0.22
            [CM_ALERTS]
            mail, to=root@example.com, from=root@example.com, relay=127.0.0.1:{port}, {MailLogin(directory)}
            webhook, url=http://127.0.0.1:{port}/hook, secret_file={directory}/secret
            exec, program={program}
            exec, program={program}, name=second, severity=critical, events=node-down, only=alpha
            [CM_NODE]
            nodename = alpha
            hostname = alpha.example.com
            keep_alive_ip = 127.0.0.11
            witness = 0
            fence = {program}, ip=127.0.0.7, password=secret
            ipaddrs_check = 5
            services_check = 30
            crontabs_check = 30
            applications_check = 30
            postgres_check = 7
            node_postgres = orders
            node_floating_ip_addrs = web
            node_services = site
            node_crontabs = jobs
            node_applications = worker
            node_groups = trade
            [CM_NODE]
            nodename = beta
            hostname = beta.example.com
            keep_alive_ip = 127.0.0.12
            witness = 0
            fence = {program}, ip=127.0.0.7, password=secret
            ipaddrs_check = 5
            services_check = 30
            crontabs_check = 30
            applications_check = 30
            postgres_check = 7
            node_backup_postgres = alpha:orders
            node_backup_floating_ip_addrs = alpha:web
            node_backup_services = alpha:site
            node_backup_crontabs = alpha:jobs
            node_backup_applications = alpha:worker
            node_backup_groups = alpha:trade
            [CM_NODE]
            nodename = gamma
            hostname = gamma.example.com
            keep_alive_ip = 127.0.0.13
            witness = 1

            """;
}
