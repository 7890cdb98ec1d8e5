using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The commands that work only with files.</summary>
internal static class FileRows
{
    public static IEnumerable<SweepRow> List()
    {
        var authority = Command("certs create-ca --dir FOLDER");
        var node = Command("certs create-node 1 localhost --dir FOLDER");
        string[] roles = ["gateway", "viewer", "scrubber", "backup", "tenant-admin", "operator"];
        SweepRow[] rows =
        [
            Command("backup check BACKUPS/filled.jsonl"),
            Command("backup list BACKUPS"),
            Command("completion bash"),
            Command("access create-token viewer ann --dir FOLDER"),
            authority,
            node.After(authority.Run),
            Command("certs create-worker localhost:9191 --dir FOLDER").After(authority.Run),
            .. roles.Select(role => Command($"certs create-{role} ann --dir FOLDER").After(authority.Run)),
            Command("certs list --dir FOLDER").After(authority.Run, node.Run),
            Command("certs renew --dir FOLDER").After(authority.Run, node.Run),
        ];
        return rows.Select(row => row.Once());
    }
}
