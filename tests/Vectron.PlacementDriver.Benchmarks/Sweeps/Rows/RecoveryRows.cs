using System.Security.Cryptography;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The rows that bring the whole state into an empty cluster.</summary>
internal static class RecoveryRows
{
    public static IEnumerable<SweepRow> List()
    {
        var begin = Rpc(new BeginRestoreRequest());
        var upload = Rpcs(CreateParts, "all parts");
        SweepRow[] rows =
        [
            begin,
            upload.After(begin.Run),
            Rpc(CreateFinish).After(begin.Run, upload.Run),
            Rpc(site => new AbandonRestoreRequest { RestoreId = site.Facts.GetNumber("RESTORE") })
                .After(begin.Run, upload.Run),
            Rpcs(site => site.ImportParts, "all parts"),
            Command("restore BACKUPS/filled.jsonl --yes"),
            Command("import FILLED_NODE"),
        ];
        return rows.Select(row => row with { NeedsEmptyCluster = true, RunsOnce = true });
    }

    private static IEnumerable<AddRestorePartRequest> CreateParts(ISweepSite site) =>
        site.BackupParts.Select((part, number) => new AddRestorePartRequest
        {
            RestoreId = site.Facts.GetNumber("RESTORE"),
            Number = number,
            Data = ByteString.CopyFrom(part),
        });

    private static FinishRestoreRequest CreateFinish(ISweepSite site) => new()
    {
        RestoreId = site.Facts.GetNumber("RESTORE"),
        Parts = site.BackupParts.Count,
        Sha256 = Convert.ToHexStringLower(SHA256.HashData([.. site.BackupParts.SelectMany(part => part)])),
    };
}
