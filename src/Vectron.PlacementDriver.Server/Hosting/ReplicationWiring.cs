using System.Net;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Connects the program to the replication layer. Only this class chooses the implementation.</summary>
internal static class ReplicationWiring
{
    /// <summary>Registers the replication host, the hosted service that runs it, and the incarnation of its data directory.</summary>
    /// <remarks>
    /// Call this before <see cref="CallDrain"/> is registered, because hosted services stop in reverse order. A stop
    /// then has three steps: <see cref="CallDrain"/> waits for the calls in flight,
    /// <see cref="ReplicationHostedService"/> hands over leadership, and the web server closes the other listeners.
    /// </remarks>
    public static void AddReplicationServices(WebApplicationBuilder builder, PlacementDriverOptions options) =>
        builder.Services
            .AddReplication(
                ToReplicationOptions(options),
                (services, baseOptions) => ConnectToServices(baseOptions, services, options))
            .AddSingleton(provider => new NodeIncarnation(provider.GetRequiredService<ReplicationHost>().Incarnation))
            .AddHostedService<ReplicationHostedService>();

    /// <summary>Maps the services that the other nodes call.</summary>
    public static void MapPeers(IEndpointRouteBuilder endpoints) => ReplicationSetup.MapPeerService(endpoints);

    private static ReplicationOptions ToReplicationOptions(PlacementDriverOptions options) => new()
    {
        NodeId = options.NodeId,
        ClusterNumber = options.ClusterId,
        InitialMembers =
        [
            .. options.InitialMembers.Select(
                member => new InitialMember(member.NodeId, PeerAddress.Parse(member.RaftAddress.ToString()))),
        ],
        GrpcAddress = options.GrpcAdvertised.ToString(),
        DataDirectory = options.DataDirectory,
        AllowsUnlockedDirectory = options.AllowsUnlockedDirectory,
        Version = ProgramVersion.Text,
        MaxFeatureLevel = options.MaxFeatureLevel,
        FirstSettings = options.Seed,
        SkipsIdsAfterRestarts = options.FirstShardId is null,
        Timings = new RaftTimings
        {
            ElectionTimeoutMin = options.ElectionTimeoutMin,
            ElectionTimeoutMax = options.ElectionTimeoutMax,
            HeartbeatInterval = options.HeartbeatInterval,
        },
        SnapshotInterval = options.SnapshotInterval,
        MaxQueue = options.MaxQueue,
        DoubtfulSettings = options.DoubtfulSettings,
    };

    // Adds the options that need other services, and so cannot be set before the container is built.
    private static ReplicationOptions ConnectToServices(
        ReplicationOptions baseOptions, IServiceProvider services, PlacementDriverOptions options)
    {
        var notices = services.GetRequiredService<OperatorNotices>();
        var slowCalls = services.GetRequiredService<SlowCallCounter>();
        var limiters = services.GetRequiredService<AdmissionLimiters>();
        var backupFolder = services.GetRequiredService<BackupFolderMonitor>();
        var raftListenerProblem = WarnAboutLoopbackNames(services, options);
        var optionsWithoutTls = baseOptions with
        {
            GetOperatorNotices = notices.GetRecent,
            AddOperatorNotice = text => notices.Add(text),
            GetBackupFolderRisk = () => backupFolder.Risk,
            GetLateCallCount = () => slowCalls.Count + limiters.All.Sum(limiter => limiter.RefusedCount),
            DescribeHeaviestCallers = services.GetRequiredService<HeavyCallers>().Describe,
            GetLimitRefusals = services.GetRequiredService<LimitRefusalTracker>().Describe,
            ListenerProblem = raftListenerProblem,
        };
        if (services.GetService<PeerTls>() is not { } tls)
        {
            return optionsWithoutTls;
        }

        var credentials = services.GetRequiredService<Credentials>();
        return optionsWithoutTls with
        {
            ConfigureTls = tls.ConfigureHandler,
            GetCertificateExpiry = () => tls.CertificateExpiry,
            GetExpiringAuthority = () => credentials.Current.Tls.ExpiringAuthority,
            FindHostMissingFromCertificate = () => credentials.Current.MissingHost,
            GetClientCertificates = services.GetRequiredService<ClientCertificateTracker>().Describe,
            ListCallers = services.GetRequiredService<CallerTracker>().List,
            GetClientRefusals = services.GetRequiredService<ClientRefusalTracker>().Describe,
        };
    }

    // Logs a warning for each listener whose name resolves to loopback, and returns the Raft listener's warning.
    private static string? WarnAboutLoopbackNames(IServiceProvider services, PlacementDriverOptions options)
    {
        var logger = services.GetRequiredService<ILogger<LoopbackNameCheck>>();
        return new LoopbackNameCheck(options, Dns.GetHostAddresses, logger).Run();
    }
}
