using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Takeover;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>Imports and restores refuse parts that are malformed, too large or out of order.</summary>
public sealed class ImportRefusalTests
{
    private static readonly ImportedWorker Worker = new(1, "a:1", "a:2", SearchOnly: false, Healthy: true);
    private static readonly ImportedShard Shard = new(1, new KeyRange(0, ulong.MaxValue), 1, [1], 1);
    private static readonly ImportedCollection Docs = new("docs", 4, Distance.Cosine, 1, [Shard]);
    private static readonly ImportCluster Part = new(new string('a', 32), "old:1", 0, 2, [Worker], [], [Docs]);

    [Fact]
    public void Validate_MalformedPart_NamesTheCause()
    {
        var withoutReplicas = Docs with { Shards = [Shard with { Replicas = default }] };
        var withUnknownDistance = Docs with { Distance = (Distance)99 };
        (ImportCluster Part, string Error)[] cases =
        [
            (Part with { Workers = default }, "a list is missing"),
            (Part with { Rerankers = default }, "a list is missing"),
            (Part with { Collections = default }, "a list is missing"),
            (Part with { Workers = [null!] }, "a list holds a null"),
            (Part with { Rerankers = [null!] }, "a list holds a null"),
            (Part with { Collections = [null!] }, "a list holds a null"),
            (Part with { Collections = [withUnknownDistance] }, "distance must be cosine, euclidean or dot"),
            (Part with { Collections = [withoutReplicas] }, "shard 1 has 0 replicas, must have from 1 to 1"),
        ];

        foreach (var (part, error) in cases)
        {
            part.Validate().Should().Be(error);
        }
    }

    [Fact]
    public void Import_TooManyCollectionsOrShards_IsRejected()
    {
        var other = Docs with { Name = "other", Shards = [Shard with { Id = 2 }] };
        var part = Part with { Collections = [Docs, other] };

        TestCluster.WithWorkers(0, new ClusterSettings { MaxCollections = 1, MaxShards = 1 }).Apply(part)
            .ShouldBeRejected(RejectionReason.LimitReached, MessageCode.ImportTooManyCollections.With(2, 1));
        TestCluster.WithWorkers(0, new ClusterSettings { MaxShards = 1 }).Apply(part)
            .ShouldBeRejected(RejectionReason.LimitReached, MessageCode.ImportTooManyShards.With(2, 1));
    }

    [Fact]
    public void Import_DuringARestore_IsRejected()
    {
        var incoming = new IncomingBackup { Id = 1, Reason = "", SinceUnixMs = 1 };
        var state = new TestCluster().Current with { IncomingBackup = incoming };

        Part.FindObstacle(state).Should().Be(MessageCode.ImportDuringRestore.With());
    }

    [Fact]
    public void RestorePart_WithoutData_IsInvalid() =>
        new AddRestorePart(1, 0, default).Validate().Should().Be("data of 0 bytes must be 1 to 262144 bytes");
}
