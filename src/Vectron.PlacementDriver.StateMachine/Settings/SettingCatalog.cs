using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>Lists all cluster settings with their bounds, so that they can be read, changed and validated by name.</summary>
public static class SettingCatalog
{
    private const string RouteGraceName = "route_grace_ms";

    /// <summary>All settings at the newest feature level, in the order in which they are shown.</summary>
    public static ImmutableArray<SettingDefinition> All { get; } =
    [
        // Each entry has a name, a unit, the lowest and highest value, a description, a getter and a setter.
        new("shards_per_collection", SettingUnit.Count, 1, 4_096, "Number of shards in a new collection",
            settings => settings.ShardsPerCollection,
            (settings, value) => settings with { ShardsPerCollection = (int)value }),
        new("replication_factor", SettingUnit.Count, 1, 7, "Replicas per shard in a new collection",
            settings => settings.ReplicationFactor,
            (settings, value) => settings with { ReplicationFactor = (int)value }) { OddOnly = true },
        new("unhealthy_after_ms", SettingUnit.Milliseconds, 1_000, 3_600_000,
            "Silence after which a worker counts as unhealthy",
            settings => settings.UnhealthyAfterMs,
            (settings, value) => settings with { UnhealthyAfterMs = value }),
        new("down_after_ms", SettingUnit.Milliseconds, 1_000, 86_400_000,
            "Silence after which a worker's replicas are replaced; must be at least unhealthy_after_ms",
            settings => settings.DownAfterMs,
            (settings, value) => settings with { DownAfterMs = value }),
        new("forgotten_after_ms", SettingUnit.Milliseconds, 1_000, 2_592_000_000,
            "Silence after which a worker without replicas, or a reranker, is no longer listed; must be at least down_after_ms",
            settings => settings.ForgottenAfterMs,
            (settings, value) => settings with { ForgottenAfterMs = value }),
        new("max_workers", SettingUnit.Count, 1, 1_000_000, "Maximum number of workers",
            settings => settings.MaxWorkers,
            (settings, value) => settings with { MaxWorkers = (int)value }),
        new("max_collections", SettingUnit.Count, 1, 1_000_000, "Maximum number of collections",
            settings => settings.MaxCollections,
            (settings, value) => settings with { MaxCollections = (int)value }),
        new("max_shards", SettingUnit.Count, 1, 10_000_000, "Maximum number of shards in all collections",
            settings => settings.MaxShards,
            (settings, value) => settings with { MaxShards = (int)value }),
        new("idempotency_kept_ms", SettingUnit.Milliseconds, 1_000, 86_400_000,
            "How long an idempotency key is remembered",
            settings => settings.IdempotencyKeptMs,
            (settings, value) => settings with { IdempotencyKeptMs = value }),
        new("idempotency_kept_keys", SettingUnit.Count, 1, 1_000_000, "How many idempotency keys are remembered",
            settings => settings.IdempotencyKeptKeys,
            (settings, value) => settings with { IdempotencyKeptKeys = (int)value }),
        new("history_kept", SettingUnit.Count, 1, 100_000, "How many entries each list of the history keeps",
            settings => settings.HistoryKept,
            (settings, value) => settings with { HistoryKept = (int)value }),
        new("max_moves", SettingUnit.Count, 1, 100_000,
            "Maximum concurrent moves that have yet to finish their copies",
            settings => settings.MaxMoves,
            (settings, value) => settings with { MaxMoves = (int)value }),
        new("max_moves_per_worker", SettingUnit.Count, 1, 1_000,
            "Maximum concurrent copies from or to one live worker",
            settings => settings.MaxMovesPerWorker,
            (settings, value) => settings with { MaxMovesPerWorker = (int)value }),
        new(NewVoterLimit.SettingName, SettingUnit.Count, 1, 16,
            "Maximum new voters in one answer to a worker that leads shards",
            settings => settings.MaxMovesPerLeader,
            (settings, value) => settings with { MaxMovesPerLeader = (int)value })
        { RaisedDefault = NewVoterLimit.Default },
        new("max_moves_per_zone", SettingUnit.Count, 1, 100_000,
            "Maximum concurrent copies into one zone",
            settings => settings.MaxMovesPerZone,
            (settings, value) => settings with { MaxMovesPerZone = (int)value }),
        new("move_patience_ms", SettingUnit.Milliseconds, 1_000, 3_600_000,
            "Timeout of each phase of a move; it doubles with each retry",
            settings => settings.MovePatienceMs,
            (settings, value) => settings with { MovePatienceMs = value }),
        new("catch_up_wait_ms", SettingUnit.Milliseconds, 1_000, 3_600_000,
            "Time after which a new replica counts as caught up if no replica reports progress",
            settings => settings.CatchUpWaitMs,
            (settings, value) => settings with { CatchUpWaitMs = value }),
        new("catch_up_idle_ms", SettingUnit.Milliseconds, 1_000, 86_400_000,
            "Used instead of catch_up_wait_ms for an idle shard if other replicas report progress but the new one does not",
            settings => settings.CatchUpIdleMs,
            (settings, value) => settings with { CatchUpIdleMs = value }),
        new("disk_high_water_milli_percent", SettingUnit.Count, 1_000, 100_000,
            "Disk usage at which a worker gets no more replicas, in thousandths of a percent",
            settings => settings.DiskHighWaterMilliPercent,
            (settings, value) => settings with { DiskHighWaterMilliPercent = (int)value }),
        new("load_tolerance_percent", SettingUnit.Count, 5, 10_000,
            "How far a worker may exceed its share of the load before replicas move, in percent",
            settings => settings.LoadTolerancePercent,
            (settings, value) => settings with { LoadTolerancePercent = (int)value }),
        new("hot_shard_percent", SettingUnit.Count, 150, 100_000,
            "Query rate at which a shard counts as hot, in percent of the mean of all shards",
            settings => settings.HotShardPercent,
            (settings, value) => settings with { HotShardPercent = (int)value }),
        new("split_vectors", SettingUnit.Count, 0, 10_000_000_000,
            "Vector count above which a shard is split; 0 for no limit",
            settings => settings.SplitVectors,
            (settings, value) => settings with { SplitVectors = value }),
        new("split_mebibytes", SettingUnit.Count, 0, 16_777_216,
            "Mebibytes of vectors above which a shard is split; 0 for no limit",
            settings => settings.SplitMebibytes,
            (settings, value) => settings with { SplitMebibytes = value }),
        new("split_queries_per_second", SettingUnit.Count, 0, 1_000_000,
            "Queries per second above which a shard is split; 0 for no limit",
            settings => settings.SplitQueriesPerSecond,
            (settings, value) => settings with { SplitQueriesPerSecond = value }),
        new("merge_vectors", SettingUnit.Count, 0, 10_000_000_000,
            "Two neighbouring shards are merged if together they hold at most this many vectors; 0 disables merges",
            settings => settings.MergeVectors,
            (settings, value) => settings with { MergeVectors = value }),
        new("max_reshapes", SettingUnit.Count, 1, 1_000,
            "Maximum concurrent splits and merges",
            settings => settings.MaxReshapes,
            (settings, value) => settings with { MaxReshapes = (int)value }),
        new("reshape_patience_ms", SettingUnit.Milliseconds, 10_000, 604_800_000,
            "Time allowed for copying data before a split or merge is abandoned",
            settings => settings.ReshapePatienceMs,
            (settings, value) => settings with { ReshapePatienceMs = value }),

        // The settings below were added at later feature levels. Each is stored as null while it is at its default.
        new("trust_replicas", SettingUnit.Count, 0, 1,
            "If 1, even new replicas are assumed to be complete; an incomplete replica then causes data loss",
            settings => settings.TrustReplicas ?? 0,
            (settings, value) => settings with { TrustReplicas = NullIfDefault(value, 0) })
        { SinceFeatureLevel = Level2.CompleteCopies },
        new("reserve_spare_worker", SettingUnit.Count, 0, 1,
            "If 1, balancing keeps one spare worker available for repairing each shard",
            settings => settings.ReserveSpareWorker ?? 0,
            (settings, value) => settings with { ReserveSpareWorker = NullIfDefault(value, 0) })
        { SinceFeatureLevel = Level3.LastSpareWorker },
        new("newcomer_wait_ms", SettingUnit.Milliseconds, 0, 2_592_000_000,
            "How long automatic balancing waits before it uses a new worker that is a shard's last spare worker",
            settings => settings.NewcomerWaitMs ?? NewWorkerWait.DefaultMs,
            (settings, value) => settings with { NewcomerWaitMs = NullIfDefault(value, NewWorkerWait.DefaultMs) })
        { SinceFeatureLevel = Level4.PatientPlanning },
        // This default depends on another setting, so only ResetToDerivedDefault is stored as null.
        new("suspect_after_ms", SettingUnit.Milliseconds, 1_000, 86_400_000,
            "Silence after which routes avoid a worker; by default 11 s or a third of unhealthy_after_ms, whichever is longer",
            settings => settings.GetSuspectAfterMs(),
            (settings, value) =>
                settings with { SuspectAfterMs = NullIfDefault(value, SettingDefinition.ResetToDerivedDefault) })
        { SinceFeatureLevel = Level4.SuspectWorkers, DerivedDefault = settings => settings.DefaultSuspectAfterMs },
        DefineRouteGrace(RouteGrace.DefaultMs),
        new("gateways_fan_out", SettingUnit.Count, 0, 1,
            "If 1, every gateway is known to search all shards, so a collection's only shard may be split",
            settings => settings.GatewaysFanOut ?? 0,
            (settings, value) => settings with { GatewaysFanOut = NullIfDefault(value, 0) })
        { SinceFeatureLevel = Level13.GuardedSplits },
    ];

    private static readonly ImmutableArray<SettingDefinition> WithFirstDefaults =
        [.. All.Select(each => each with { RaisedDefault = null })];

    private static readonly ImmutableArray<SettingDefinition> WithShortRouteGrace =
    [
        .. WithFirstDefaults
            .Select(each => each.Name == RouteGraceName ? DefineRouteGrace(RouteGrace.FormerDefaultMs) : each),
    ];

    private static readonly ImmutableSortedDictionary<string, SettingDefinition> ByName =
        All.ToImmutableSortedDictionary(setting => setting.Name, setting => setting, StringComparer.Ordinal);

    /// <summary>Finds a setting by name; null when there is none.</summary>
    public static SettingDefinition? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>Like <see cref="All"/>, but with the defaults that apply at a feature level.</summary>
    public static ImmutableArray<SettingDefinition> AtLevel(int featureLevel) => featureLevel switch
    {
        >= Level13.CopyLimits => All,
        >= Level12.LongRouteGrace => WithFirstDefaults,
        _ => WithShortRouteGrace,
    };

    private static SettingDefinition DefineRouteGrace(long defaultMs) =>
        new(RouteGraceName, SettingUnit.Milliseconds, 0, 600_000,
            "How long a replica is out of the routes before a move removes it; keep it above the gateways' cache time",
            settings => settings.RouteGraceMs ?? defaultMs,
            (settings, value) => settings with { RouteGraceMs = NullIfDefault(value, defaultMs) })
        { SinceFeatureLevel = Level5.Participation };

    private static long? NullIfDefault(long value, long defaultValue) => value == defaultValue ? null : value;
}
