using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Turns the merged values into validated options, or reports everything that is wrong with them.</summary>
internal static class OptionsReader
{
    private const int MaxShardsPerCollection = 4_096;
    private const int MaxReplicationFactor = 7;

    /// <summary>Reads and checks all settings.</summary>
    /// <param name="values">The merged sources.</param>
    /// <param name="errors">Receives the errors; use the result only if there are no errors.</param>
    public static PlacementDriverOptions Read(SettingValues values, SettingErrors errors)
    {
        var reader = new SettingReader(values, errors);
        var grpc = reader.Address(NodeSettings.GrpcAddr);
        var raft = reader.Address(NodeSettings.RaftAddr);
        var nodeId = reader.Id(NodeSettings.NodeId);
        var members = reader.Members(NodeSettings.InitialMembers);
        if (!values[NodeSettings.InitialMembers].IsExplicit && !values[NodeSettings.AdvertiseRaftAddr].IsExplicit && raft.Port != 0)
        {
            // By default this node is the only member, on the port of -raft-addr.
            members = [.. members.Select(member => member with { RaftAddress = member.RaftAddress with { Port = raft.Port } })];
        }

        var options = new PlacementDriverOptions
        {
            GrpcListen = grpc,
            RaftListen = raft,
            HttpListen = reader.AddressOrNone(NodeSettings.HttpAddr),
            HttpIsOptional = !values[NodeSettings.HttpAddr].IsExplicit,
            GrpcAdvertised = reader.OptionalAddress(NodeSettings.AdvertiseGrpcAddr) ?? grpc,
            RaftAdvertised = reader.OptionalAddress(NodeSettings.AdvertiseRaftAddr)
                ?? members.FirstOrDefault(member => member.NodeId == nodeId)?.RaftAddress
                ?? raft,
            NodeId = nodeId,
            ClusterId = reader.Id(NodeSettings.ClusterId),
            InitialMembers = members,
            DataDirectory = reader.Path(NodeSettings.DataDir),
            Tls = reader.TlsFiles(NodeSettings.TlsCert, NodeSettings.TlsKey, NodeSettings.TlsCa),
            AuthTokensFile = reader.OptionalPath(NodeSettings.AuthTokens),
            MaxFeatureLevel = reader.Count(NodeSettings.MaxFeatureLevel, FeatureLevels.First, FeatureLevels.Newest),
            LogThreshold = reader.OneOf<LogThreshold>(NodeSettings.LogLevel),
            LogFormat = reader.OneOf<LogFormat>(NodeSettings.LogFormat),
            OtlpEndpoint = reader.OptionalUrl(NodeSettings.OtlpEndpoint),
            TracePercent = reader.Count(NodeSettings.TracePercent, 0, 100),
            ElectionTimeoutMin = reader.Duration(NodeSettings.ElectionTimeoutMin, Milliseconds(50), Seconds(60)),
            ElectionTimeoutMax = reader.Duration(NodeSettings.ElectionTimeoutMax, Milliseconds(51), Seconds(120)),
            HeartbeatInterval = reader.Duration(NodeSettings.HeartbeatInterval, Milliseconds(10), Seconds(30)),
            SnapshotInterval = reader.Count(NodeSettings.SnapshotInterval, 100, 10_000_000),
            MaxQueue = reader.Count(NodeSettings.MaxQueue, 1, 1_000_000),
            MaxConnections = reader.Count(NodeSettings.MaxConnections, 10, 1_000_000),
            MaxStreams = reader.Count(NodeSettings.MaxStreams, 10, 100_000),
            WorkerRateLimit = reader.Count(NodeSettings.WorkerRateLimit, 1, 10_000_000),
            GatewayRateLimit = reader.Count(NodeSettings.GatewayRateLimit, 1, 10_000_000),
            ShutdownTimeout = reader.Duration(NodeSettings.ShutdownTimeout, Milliseconds(100), Seconds(3_600)),
            BackupDirectory = reader.OptionalPath(NodeSettings.BackupDir),
            BackupInterval = reader.Duration(NodeSettings.BackupInterval, Seconds(1), Seconds(2_592_000)),
            BackupKeep = reader.Count(NodeSettings.BackupKeep, 2, 10_000),
            Seed = ReadSeed(reader),
        };
        new SettingsValidator(values, errors).Validate(options, reader.Switch(NodeSettings.Insecure));
        return options;
    }

    private static ClusterSettings ReadSeed(SettingReader reader) => new()
    {
        ShardsPerCollection = reader.GoCount(NodeSettings.ShardsPerCollection, 1, MaxShardsPerCollection)
            ?? reader.Count(NodeSettings.ShardsPerCollection, 1, MaxShardsPerCollection),
        ReplicationFactor = reader.GoCount(NodeSettings.ReplicationFactor, 1, MaxReplicationFactor, oddOnly: true)
            ?? reader.Count(NodeSettings.ReplicationFactor, 1, MaxReplicationFactor),
        UnhealthyAfterMs = (long)reader.Duration(NodeSettings.UnhealthyAfter, Seconds(1), Seconds(3_600)).TotalMilliseconds,
        DownAfterMs = (long)reader.Duration(NodeSettings.DownAfter, Seconds(1), Seconds(86_400)).TotalMilliseconds,
        ForgottenAfterMs = (long)reader.Duration(NodeSettings.ForgottenAfter, Seconds(1), Seconds(2_592_000)).TotalMilliseconds,
        MaxWorkers = reader.Count(NodeSettings.MaxWorkers, 1, 30_000),
        MaxCollections = reader.Count(NodeSettings.MaxCollections, 1, 20_000),
        MaxShards = reader.Count(NodeSettings.MaxShards, 1, 1_000_000),
    };

    private static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);
}
