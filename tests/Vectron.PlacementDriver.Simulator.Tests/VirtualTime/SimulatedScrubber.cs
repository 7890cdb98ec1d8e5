using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Does what <c>vectron-pd scrub</c> and <c>worker confirm</c> do, with a sample that misses nothing. The rules are
/// those of the command line's <c>ScrubRecordBuilder</c>, <c>ShardVote</c> and <c>ConfirmCommand</c>.
/// </summary>
internal sealed class SimulatedScrubber(VirtualDriver driver, ShardGroups groups)
{
    public void Scrub(IEnumerable<Shard> shards)
    {
        var state = driver.Current;
        Record(state, [.. shards.Select(shard => Read(state, shard))]);
    }

    /// <summary>Confirms a worker's copies, unless the command would refuse.</summary>
    /// <param name="workerId">The worker.</param>
    /// <param name="shouldBeEmpty">Whether a shard should have no vectors, for <c>--allow-empty</c>.</param>
    public void Confirm(ulong workerId, Predicate<Shard> shouldBeEmpty)
    {
        var state = driver.Current;
        Reading[] readings =
            [.. WorkerCopies.GetShards(state, state.Workers[workerId]).Select(shard => Read(state, shard))];
        Record(state, readings);
        if (readings.Any(reading => !reading.HasNeededReplicas || reading.LackingIds.Contains(workerId)))
        {
            return;
        }

        if (readings.All(reading => reading.HasVectors || shouldBeEmpty(reading.Shard)))
        {
            var shards = readings.Select(reading => new CheckedShard(reading.Shard.Id, reading.Shard.Epoch));
            driver.Apply(new ConfirmCopies(workerId, state.Revision, [.. shards]));
        }
    }

    private Reading Read(PlacementSnapshot state, Shard shard)
    {
        var voterIds = shard.Replicas.RemoveAll(id => WorkerCopies.IsDispensableSource(state.GetReplica(shard, id)));
        var answeringIds = voterIds.RemoveAll(id => !Answers(state.GetReplica(shard, id)));
        var lackingIds = answeringIds.RemoveAll(id => !groups.HasWorseCopy(shard.Id, id));
        var hasVectors = answeringIds.Any(id => groups.CountVectors(shard.Id, id) > 0);
        return new Reading(shard, voterIds.Length, answeringIds, hasVectors ? lackingIds : [], hasVectors);
    }

    private bool Answers(in Replica replica) =>
        WorkerCopies.FindObstacleToComparison(replica) is null && groups.CanServe(replica.Shard.Id, replica.WorkerId);

    private void Record(PlacementSnapshot state, Reading[] readings)
    {
        if (readings.Length > 0)
        {
            var outcome = driver.Apply(new RecordScrub([.. readings.Select(reading => ToRecord(state, reading))]));
            outcome.IsAccepted.Should().BeTrue();
        }
    }

    private ScrubbedShard ToRecord(PlacementSnapshot state, Reading reading)
    {
        var shard = reading.Shard;
        var index = ScrubSchedule.GetAppliedIndex(state, shard);
        if (!reading.HasVectors && index > 0)
        {
            var haveAllAnswered = reading.AnsweringIds.Length == shard.Replicas.Length;
            var empty = new ScrubResult(state.Revision, index, [], []) { IsEmpty = haveAllAnswered ? true : null };
            return new ScrubbedShard(shard.Id, shard.Epoch, [], [], empty);
        }

        var holderIds = reading.AnsweringIds.RemoveRange(reading.LackingIds);
        var areHoldersMajority = 2 * holderIds.Length > reading.VoterCount;
        var findings = reading.LackingIds
            .Where(id => areHoldersMajority || groups.CountVectors(shard.Id, id) == 0)
            .Select(id => new CopyFinding(id, CopyVerdict.Lacking, HeldPercent: 0));
        var differences = reading.LackingIds.SelectMany(_ => holderIds, (id, holder) => new CopyDifference(id, holder));
        var result = new ScrubResult(state.Revision, index, [.. findings], [.. differences]);
        return new ScrubbedShard(shard.Id, shard.Epoch, reading.AnsweringIds, [], result);
    }

    private sealed record Reading(
        Shard Shard,
        int VoterCount,
        ImmutableArray<ulong> AnsweringIds,
        ImmutableArray<ulong> LackingIds,
        bool HasVectors)
    {
        public bool HasNeededReplicas => AnsweringIds.Length == VoterCount;
    }
}
