using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Asks the driver whether members are removed because an operator has declared their disks lost. Such a worker learns
/// that only with its next heartbeat. Until then, its groups would blame the driver for removing a healthy replica.
/// </summary>
internal sealed class LostDiskVerifier(CheckedDriverClient driver, ShardGroups groups)
{
    /// <summary>Tells the groups which of the leaving members have lost their disks.</summary>
    public async Task RecordLostDisksAsync(
        IReadOnlyList<(ulong ShardId, ulong WorkerId)> leavingMembers, CancellationToken cancellationToken)
    {
        if (leavingMembers.Count == 0)
        {
            return;
        }

        var result = await driver.CallAsync(
            "ListWorkers", new ListWorkersRequest(), driver.Client.ListWorkersAsync, cancellationToken);
        if (result is null)
        {
            // The failure is counted. The members keep their disks, so their removal is checked in full.
            return;
        }

        var retiredIds = FindRetiredIds(result.Value.Response).ToHashSet();
        foreach (var (shardId, workerId) in leavingMembers.Where(member => retiredIds.Contains(member.WorkerId)))
        {
            groups.Stop(shardId, workerId);
            groups.LoseDisk(shardId, workerId);
        }
    }

    private static IEnumerable<ulong> FindRetiredIds(ListWorkersResponse response)
    {
        foreach (var worker in response.Workers)
        {
            var isRetired = worker.Metadata.GetValueOrDefault("down") == "disk lost";
            if (isRetired && ObservedCluster.TryParseId(worker.WorkerId, out var id))
            {
                yield return id;
            }
        }
    }
}
