using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using static Vectron.PlacementDriver.Benchmarks.Sweeps.Rows.SweepRow;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>The rows that change collections, settings and the cluster as a whole.</summary>
internal static class ChangeRows
{
    public static IEnumerable<SweepRow> List() => [.. ListCollectionChanges(), .. ListClusterChanges()];

    private static SweepRow[] ListCollectionChanges()
    {
        var deletion = Rpc(new DeleteCollectionRequest { Name = "new" });
        var custom = new CreateCustomCollectionRequest { Name = "new", Dimension = 4, Shards = 64 };
        var rules = new SetPlacementRequest { Collection = "small", Rules = new() { ReplicationFactor = 3 } };
        var resetRules = Rpc(rules).Run;
        var otherRules = rules.Clone();
        otherRules.Rules.AvoidZones.Add("closed");
        return
        [
            .. Pair(Rpc(new CreateCollectionRequest { Name = "new", Dimension = 4 }), deletion),
            Rpc(custom).Then(deletion.Run),
            .. Pair(Command("collections create new --dimension 4"), Command("collections delete new --yes")),
            Rpc(new SetDeleteProtectionRequest { Collection = "first", DeleteProtected = true })
                .Then(Rpc(new SetDeleteProtectionRequest { Collection = "first" }).Run),
            .. Pair(Command("collections protect first"), Command("collections unprotect first")),

            // These workers cannot split, so the rows have nothing to change.
            Rpc(new SplitCollectionRequest
            {
                Collection = "small",
                Shards = ISweepSite.SmallShardCount,
                WithoutBackup = true,
            }),
            Rpc(new CancelSplitRequest { Collection = "small" }),
            Command("collections split small --cancel"),
            Rpc(otherRules).Then(resetRules),
            Command("placement set small --avoid-zone closed").Then(resetRules),
        ];
    }

    private static SweepRow[] ListClusterChanges()
    {
        var resetSetting = Rpc(new UpdateSettingsRequest { Values = { ["max_moves"] = 100 } }).Run;
        var freeze = Rpc(new DeclareRestoreRequest());
        return
        [
            Rpc(new UpdateSettingsRequest { Values = { ["max_moves"] = 101 } }).Then(resetSetting),
            Command("settings set max_moves=101").Then(resetSetting),
            .. Pair(
                Rpc(new PauseSchedulingRequest { Kind = "split" }),
                Rpc(new ResumeSchedulingRequest { Kind = "split" })),
            .. Pair(Command("scheduling pause split"), Command("scheduling resume split")),
            Rpc(new RevokeNameRequest { Name = "ann", Force = true }),
            Command("access revoke bob --force --yes"),
            Rpc(new AdmitNameRequest { Name = "ann" }),
            Command("access admit bob"),
            Rpc(site => new RegisterRerankerRequest { GrpcAddress = site.Facts["RERANKER_ADDRESS"] }),
            Rpc(site => new RerankerHeartbeatRequest { RerankerId = site.Facts["RERANKER"] }),
            .. Pair(freeze, Rpc(new LeaveFreezeRequest { Force = true })),
            .. Pair(Command("freeze declare --yes"), Command("freeze leave --force --yes")),
        ];
    }
}
