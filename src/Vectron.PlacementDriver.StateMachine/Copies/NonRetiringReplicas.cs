using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Enumerates a worker's replicas of the shards that are not being deleted, in order of shard id. Every heartbeat does
/// that several times, so this enumerator lives on the stack.
/// </summary>
internal struct NonRetiringReplicas(PlacementDraft draft, Worker worker)
{
    private int position = -1;
    private Shard? shard;

    public readonly Replica Current => new(draft, shard!, worker.Id, worker, position);

    public readonly NonRetiringReplicas GetEnumerator() => this;

    public bool MoveNext()
    {
        var ids = worker.ShardIds;
        while (++position < ids.Length)
        {
            shard = draft.FindShard(ids[position]);
            if (shard is { Retiring: false } && shard.IndexOfReplica(worker.Id) >= 0)
            {
                return true;
            }
        }

        return false;
    }
}
