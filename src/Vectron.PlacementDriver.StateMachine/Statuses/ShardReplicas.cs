using System.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>The replicas of a shard, in the order of placement. A <c>foreach</c> over them allocates nothing.</summary>
public readonly struct ShardReplicas(IPlacementState state, Shard shard) : IEnumerable<Replica>
{
    /// <summary>Counts the replicas that match a condition.</summary>
    /// <param name="matches">The condition.</param>
    /// <param name="exceptId">A worker whose replica is not counted; 0 for none.</param>
    public int Count(Func<Replica, bool> matches, ulong exceptId = 0)
    {
        var count = 0;
        foreach (var replica in this)
        {
            if (replica.WorkerId != exceptId && matches(replica))
            {
                count++;
            }
        }

        return count;
    }

    /// <summary>Whether a replica matches a condition.</summary>
    /// <inheritdoc cref="Count"/>
    public bool Any(Func<Replica, bool> matches, ulong exceptId = 0)
    {
        foreach (var replica in this)
        {
            if (replica.WorkerId != exceptId && matches(replica))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns an enumerator that lives on the stack.</summary>
    public Enumerator GetEnumerator() => new(state, shard);

    IEnumerator<Replica> IEnumerable<Replica>.GetEnumerator()
    {
        foreach (var replica in this)
        {
            yield return replica;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable<Replica>)this).GetEnumerator();

    /// <summary>Enumerates the replicas of a shard.</summary>
    public struct Enumerator(IPlacementState state, Shard shard)
    {
        private int position = -1;

        /// <summary>The current replica.</summary>
        public readonly Replica Current => state.GetReplica(shard, shard.Replicas[position]);

        /// <summary>Advances to the next replica.</summary>
        public bool MoveNext() => ++position < shard.Replicas.Length;
    }
}
