namespace Drcm.Chaos.Databases;

/// <summary>A PostgreSQL whose data survives the power cuts of its host, and which the daemons replicate.</summary>
internal static class CopiedDatabase
{
    public const string Data = "/var/copied/data";

    public const string AsOwner =
        $"setpriv --reuid={PostgresProgram.Account} --regid={PostgresProgram.Account} --init-groups";

    /// <summary>Prints what the processes of PostgreSQL do, and the end of its logs.</summary>
    public const string Look = """
        ps -u postgres -o args= | sed 's/([0-9]*)//; s/waiting for .*/waiting/' | sort | uniq -c
        find /var/copied -name '*.log' -exec sh -c 'grep -v "the database system is" "$1" | tail -n 40' - {} ';'
        """;

    /// <summary>Run on each host after it has booted. Each host has a PostgreSQL of its own at first, which runs; only
    /// that of the first host has a table.</summary>
    public static string Site =>
        $$"""
            cd /
            mkdir -p /var/copied /var/spool/drcm/copied
            mount --bind /var/spool/drcm/copied /var/copied
            [ ! -e {{Data}} ] || exit 0
            chown {{PostgresProgram.Account}} /var/copied
            # initdb takes a second, so the hosts with this number share its result.
            empty={{Path.GetTempPath()}}empty-database-$1
            (
                flock 9
                if [ ! -e "$empty" ]; then
                    {{AsOwner}} {{PostgresProgram.Directory}}/initdb --no-sync --auth=peer --locale=C \
                        --encoding=UTF8 --username=postgres /var/copied/empty
                    rm -rf "$empty.new" && mv /var/copied/empty "$empty.new" && mv "$empty.new" "$empty"
                fi
            ) 9>"$empty.lock"
            cp -a "$empty" {{Data}}
            echo 'host all postgres 10.88.0.0/24 trust' >>{{Data}}/pg_hba.conf
            cat >>{{Data}}/postgresql.conf <<.
            port = {{PostgresConnection.Port}}
            unix_socket_directories = '/var/copied'
            shared_buffers = 16MB
            # The disk is small, and each promotion begins a file of WAL.
            wal_keep_size = 96MB
            max_wal_size = 96MB
            dynamic_shared_memory_type = mmap
            log_line_prefix = '%m [%p] '
            cluster_name = 'node$1'
            .
            if [ "$1" = 1 ]; then
                echo 'CREATE TABLE {{RowWriter.Table}} (number integer PRIMARY KEY)' |
                    {{AsOwner}} {{PostgresProgram.Directory}}/postgres --single -D {{Data}} postgres
            fi
            {{AsOwner}} {{PostgresProgram.Directory}}/pg_ctl start -w -D {{Data}} -l /var/copied/data.log
            """;
}
