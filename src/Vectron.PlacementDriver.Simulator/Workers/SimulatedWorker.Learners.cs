using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker with change 18 chooses the role in which a replica runs.</summary>
internal sealed partial class SimulatedWorker
{
    // A cancelled move's node id can be used again in the other role. Once it is among the replicas, the mark stays.
    private void UpdateLearnerMark(Assignment assignment, ulong nodeId)
    {
        if (!Profile.SupportsLearners)
        {
            return;
        }

        var mark = (assignment.ShardId, nodeId);
        var isSettled = disk.SettledReplicas.Contains(mark);
        if (!isSettled && assignment.LearnerId == nodeId)
        {
            disk.LearnerMarks.Add(mark);
        }

        if (assignment.Replicas.Contains(nodeId))
        {
            disk.SettledReplicas.Add(mark);
        }
        else if (!isSettled && assignment.LearnerId != nodeId)
        {
            disk.LearnerMarks.Remove(mark);
        }

        RecordProblemIfNew(groups.SetRunsAsLearner(assignment.ShardId, nodeId, disk.LearnerMarks.Contains(mark)));
    }
}
