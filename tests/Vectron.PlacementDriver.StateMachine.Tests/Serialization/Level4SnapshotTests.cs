using System.Text;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>Checks the stored form of the members that feature level 4 adds.</summary>
public sealed class Level4SnapshotTests
{
    private const string FileName = "snapshot-v4.jsonl";

    private static readonly PlacementSnapshot Level3State = SampleSnapshot.WithLevel3Features;

    private static readonly PlacementSnapshot State = Level3State with
    {
        FeatureLevel = 4,
        Settings = Level3State.Settings with { SuspectAfterMs = 12_000, NewcomerWaitMs = 60_000 },
        Shards = Level3State.Shards.SetItem(1, Level3State.Shards[1] with
        {
            ProvenCopies = [1, 2],
            Newcomers = [3],
            PoorIndexes = [2],
            ScrubbedEpoch = 1,
            SearchCopies = [4],
            PlacedByHand = [1],
        }),
        Workers = Level3State.Workers.SetItem(1, Level3State.Workers[1] with
        {
            Suspected = true,
            WasScrubbed = true,
            JoinedUnixMs = 900_000,
            LastChange = new WorkerChange(950_000) { FormerLocation = new WorkerLocation("rack-1", "zone-1", "region-1") },
        }),
    };

    [Fact]
    public void Write_GivesGoldenBytes() => GoldenFile.ShouldEqual(FileName, SampleSnapshot.Serialize(State));

    [Fact]
    public void Read_GoldenSnapshot_GivesTheState()
    {
        var golden = GoldenFile.Read(FileName);

        var state = SnapshotCodec.Read(new MemoryStream(golden));

        state.Settings.Should().Be(State.Settings);
        state.Workers[1].LastChange.Should().Be(State.Workers[1].LastChange);
        SampleSnapshot.Serialize(state).Should().Equal(golden);
    }

    [Fact]
    public void Write_ForALevel3Reader_GivesTheSnapshotOfLevel3()
    {
        using var bytes = new MemoryStream();

        SnapshotCodec.Write(State, bytes, maxFeatureLevel: 3);

        Encoding.UTF8.GetString(bytes.ToArray()).Should().Be(Encoding.UTF8.GetString(GoldenFile.Read("snapshot-v3.jsonl")));
    }
}
