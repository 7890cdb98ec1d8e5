using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Turns the setting values from all sources into validated options, or reports all their errors.</summary>
internal static class OptionsReader
{
    private const int MaxShardsPerCollection = 4_096;
    private const int MaxFirstShardId = (1 << 30) - 1;

    /// <summary>Reads and validates all settings.</summary>
    /// <param name="values">The values merged from all sources.</param>
    /// <param name="errors">Receives the errors; use the result only if there are no errors.</param>
    public static PlacementDriverOptions Read(SettingValues values, SettingErrors errors)
    {
        var reader = new SettingReader(values, errors);
        var grpc = reader.ReadAddress(NodeSettings.GrpcAddr);
        var raft = reader.ReadAddress(NodeSettings.RaftAddr);
        var nodeId = reader.ReadId(NodeSettings.NodeId);
        var members = ReadInitialMembers(reader, values, raft);
        var ownMember = members.FirstOrDefault(member => member.NodeId == nodeId);
        var defaultRaftAdvertised = ownMember?.RaftAddress ?? raft;
        var options = new PlacementDriverOptions
        {
            GrpcListen = grpc,
            RaftListen = raft,
            HttpListen = reader.ReadAddressOrNone(NodeSettings.HttpAddr),
            HttpIsOptional = !values[NodeSettings.HttpAddr].IsExplicit,
            HttpHosts = reader.ReadHostNames(NodeSettings.HttpHosts),
            GrpcAdvertised = reader.ReadOptionalAddress(NodeSettings.AdvertiseGrpcAddr) ?? grpc,
            RaftAdvertised = reader.ReadOptionalAddress(NodeSettings.AdvertiseRaftAddr) ?? defaultRaftAdvertised,
            NodeId = nodeId,
            ClusterId = reader.ReadId(NodeSettings.ClusterId),
            InitialMembers = members,
            DataDirectory = reader.ReadPath(NodeSettings.DataDir),
            AllowsUnlockedDirectory = reader.ReadBool(NodeSettings.AllowUnlockedDataDir),
            Tls = reader.ReadTlsFiles(NodeSettings.TlsCert, NodeSettings.TlsKey, NodeSettings.TlsCa),
            AuthTokensFile = reader.ReadOptionalPath(NodeSettings.AuthTokens),
            MaxFeatureLevel = reader.ReadInt(
                NodeSettings.MaxFeatureLevel, FeatureLevels.OldestServed, FeatureLevels.Newest),
            LogThreshold = reader.ReadEnum<LogThreshold>(NodeSettings.LogLevel),
            LogFormat = reader.ReadEnum<LogFormat>(NodeSettings.LogFormat),
            OtlpEndpoint = reader.ReadOptionalUrl(NodeSettings.OtlpEndpoint),
            TracePercent = reader.ReadInt(NodeSettings.TracePercent, 0, 100),
            ElectionTimeoutMin = reader.ReadDuration(NodeSettings.ElectionTimeoutMin, Milliseconds(50), Seconds(60)),
            ElectionTimeoutMax = reader.ReadDuration(NodeSettings.ElectionTimeoutMax, Milliseconds(51), Seconds(120)),
            HeartbeatInterval = reader.ReadDuration(NodeSettings.HeartbeatInterval, Milliseconds(10), Seconds(30)),
            SnapshotInterval = reader.ReadInt(NodeSettings.SnapshotInterval, 100, 10_000_000),
            MaxQueue = reader.ReadInt(NodeSettings.MaxQueue, 1, 1_000_000),
            MaxConnections = reader.ReadInt(NodeSettings.MaxConnections, 10, 1_000_000),
            MaxStreams = reader.ReadInt(NodeSettings.MaxStreams, 10, 100_000),
            WorkerRateLimit = reader.ReadInt(NodeSettings.WorkerRateLimit, 1, 10_000_000),
            GatewayRateLimit = reader.ReadInt(NodeSettings.GatewayRateLimit, 1, 10_000_000),
            ShutdownTimeout = reader.ReadDuration(NodeSettings.ShutdownTimeout, Milliseconds(100), Hours(1)),
            FirstRoutesWait = reader.ReadDuration(NodeSettings.FirstRoutesWait, TimeSpan.Zero, Seconds(60)),
            StaleRoutes = reader.ReadDuration(NodeSettings.StaleRoutes, TimeSpan.Zero, Days(30)),
            BackupDirectory = reader.ReadOptionalPath(NodeSettings.BackupDir),
            BackupInterval = reader.ReadDuration(NodeSettings.BackupInterval, Seconds(1), Days(30)),
            BackupKeep = reader.ReadInt(NodeSettings.BackupKeep, 2, 10_000),

            // The settings that a new cluster starts with. An existing cluster ignores them.
            Seed = ReadInitialClusterSettings(reader) with { RouteGraceMs = ReadRouteGrace(reader, values) },
            FirstShardId = (ulong?)reader.ReadIntOrAuto(NodeSettings.FirstShardId, 1, MaxFirstShardId),
        };
        var isInsecure = reader.ReadBool(NodeSettings.Insecure);
        reader.CheckFiles(NodeSettings.TlsCert, NodeSettings.TlsKey, NodeSettings.TlsCa, NodeSettings.AuthTokens);
        new SettingsValidator(values, errors).Validate(options, isInsecure);
        new DoubtfulSettings(values, errors).Find(options);
        return options with { GivenFirstValues = FirstValue.FindGiven(values, options.Seed) };
    }

    // The default list, "1:localhost:7001", follows the port of -raft-addr, unless an address is advertised explicitly.
    private static ImmutableArray<Member> ReadInitialMembers(SettingReader reader, SettingValues values, HostPort raft)
    {
        var members = reader.ReadMembers(NodeSettings.InitialMembers);
        if (values[NodeSettings.InitialMembers].IsExplicit || values[NodeSettings.AdvertiseRaftAddr].IsExplicit)
        {
            return members;
        }

        // The reader has replaced an invalid address with a placeholder whose port is 0.
        var isRaftAddressValid = raft.Port != 0;
        if (!isRaftAddressValid)
        {
            return members;
        }

        var onlyMember = members.Single();
        var address = onlyMember.RaftAddress with { Port = raft.Port };
        return [new Member(onlyMember.NodeId, address)];
    }

    private static ClusterSettings ReadInitialClusterSettings(SettingReader reader) => new()
    {
        // The original Go driver's environment variables can replace the defaults of the first two settings.
        // An invalid value there, such as an even replication factor, is ignored with a warning.
        ShardsPerCollection = reader.ReadIntOrGoVariable(NodeSettings.ShardsPerCollection, 1, MaxShardsPerCollection),
        ReplicationFactor = reader.ReadIntOrGoVariable(
            NodeSettings.ReplicationFactor, 1, CollectionRule.MaxReplicationFactor, mustGoValueBeOdd: true),
        UnhealthyAfterMs = reader.ReadDurationMs(NodeSettings.UnhealthyAfter, Seconds(1), Hours(1)),
        DownAfterMs = reader.ReadDurationMs(NodeSettings.DownAfter, Seconds(1), Days(1)),
        ForgottenAfterMs = reader.ReadDurationMs(NodeSettings.ForgottenAfter, Seconds(1), Days(30)),
        MaxWorkers = reader.ReadInt(NodeSettings.MaxWorkers, 1, 30_000),
        MaxCollections = reader.ReadInt(NodeSettings.MaxCollections, 1, 20_000),
        MaxShards = reader.ReadInt(NodeSettings.MaxShards, 1, 1_000_000),
    };

    // Unless it is given, this setting stays unset, and the cluster's feature level decides its value.
    private static long? ReadRouteGrace(SettingReader reader, SettingValues values) =>
        values[NodeSettings.RouteGrace].IsExplicit
            ? reader.ReadDurationMs(NodeSettings.RouteGrace, TimeSpan.Zero, Seconds(600))
            : null;

    private static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    private static TimeSpan Hours(int count) => TimeSpan.FromHours(count);

    private static TimeSpan Days(int count) => TimeSpan.FromDays(count);
}
