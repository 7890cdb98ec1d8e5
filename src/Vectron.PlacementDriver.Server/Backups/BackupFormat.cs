using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>Decides in which formats a cluster gives and takes backups. A format is a feature level.</summary>
internal static class BackupFormat
{
    /// <summary>Returns the format in which a caller gets this state.</summary>
    /// <param name="state">The state to save.</param>
    /// <param name="maxVersion">The newest format that the caller reads; 0 if it names none.</param>
    /// <exception cref="RpcException">The caller's format is too old.</exception>
    public static int Choose(PlacementSnapshot state, uint maxVersion)
    {
        if (maxVersion == 0 || maxVersion >= state.FeatureLevel)
        {
            return state.FeatureLevel;
        }

        if (maxVersion < FeatureLevels.OldestServed)
        {
            throw RpcStatus.InvalidArgument(
                $"backup format {maxVersion} is no longer written: the oldest is {FeatureLevels.OldestServed}. "
                + "Use a newer vectron-pd or client library");
        }

        return (int)maxVersion;
    }

    /// <summary>Names what a state holds that a format cannot, and that the cluster would not find again.</summary>
    public static IEnumerable<string> ListOmissions(PlacementSnapshot state, int level)
    {
        if (level < PoolName.FeatureLevel && Pool.List(state).Length > 1)
        {
            yield return "the pools, so all workers and collections would share the default one";
        }
    }

    /// <summary>Creates the refusal of a backup whose level the cluster has not reached.</summary>
    public static RpcException RefuseNewer(uint version, PlacementSnapshot state, ImmutableArray<MemberReport> members)
    {
        var nodeIds = members.Where(node => node.MaxFeatureLevel < version).Select(node => node.NodeId).ToArray();
        var advice = nodeIds.Length == 0
            ? "All nodes support that level, so restore again in a few seconds"
            : $"These nodes do not support level {version} or do not answer: node {string.Join(", node ", nodeIds)}. "
                + "Run a version that supports it on every node, without -max-feature-level, and restore again";
        return RpcStatus.FailedPrecondition(
            $"the backup was made at feature level {version}, and this cluster is at level {state.FeatureLevel}. "
            + advice);
    }
}
