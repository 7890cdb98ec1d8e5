using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Checks the addresses with which workers register. A worker is identified by its Raft address, ignoring case. If two
/// workers share a Raft address, for example because a configuration was copied, they look like a single worker that
/// keeps changing its gRPC address, and routes alternate between the two workers. This class detects that situation and
/// warns the operator.
/// </summary>
internal sealed partial class WorkerAddressChecker(
    RaftAddressIndex addressIndex, OperatorNotices notices, TimeProvider time, ILogger<WorkerAddressChecker> logger)
{
    private const int MaxTrackedChanges = 10_000;

    private const string Advice =
        "If both run, stop the newer one, and give it its own raft address and a new data directory. "
        + "The original must keep its raft address, which identifies its disk";

    // A change of the gRPC address counts as a reversal only within this time of the previous change.
    private static readonly TimeSpan FlappingWindow = TimeSpan.FromMinutes(30);

    private readonly Lock sync = new();
    private readonly Dictionary<string, AddressChange> lastChangeByRaftAddress = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Checks a registration, and changes the letter case of its Raft address to match the stored address.</summary>
    /// <param name="state">The newest state on this node.</param>
    /// <param name="registration">The worker's registration.</param>
    public RegisterWorker CheckAndNormalize(PlacementSnapshot state, RegisterWorker registration)
    {
        var storedAddress = addressIndex.FindStoredAddress(state, registration.RaftAddress);
        if (storedAddress is null)
        {
            return registration;
        }

        var worker = state.FindWorker(state.WorkerIdsByRaftAddress[storedAddress]);
        if (worker is not null && !IsSameAddress(worker.GrpcAddress, registration.GrpcAddress))
        {
            RecordAddressChange(worker, registration.GrpcAddress);
        }

        return registration with { RaftAddress = storedAddress };
    }

    private void RecordAddressChange(Worker worker, string newGrpcAddress)
    {
        bool isFlapping;
        lock (sync)
        {
            // One reversal is usually a corrected mistake. Only a second one in a row suggests two workers.
            var isReversal = UndoesRecentChange(worker, newGrpcAddress);
            isFlapping = isReversal && lastChangeByRaftAddress[worker.RaftAddress].IsReversal;
            if (lastChangeByRaftAddress.Count >= MaxTrackedChanges)
            {
                lastChangeByRaftAddress.Clear();
            }

            lastChangeByRaftAddress[worker.RaftAddress] =
                new AddressChange(OldGrpcAddress: worker.GrpcAddress, isReversal, time.GetTimestamp());
        }

        if (isFlapping)
        {
            WarnOfSharedRaftAddress(worker, newGrpcAddress);
        }
    }

    private bool UndoesRecentChange(Worker worker, string newGrpcAddress)
    {
        if (!lastChangeByRaftAddress.TryGetValue(worker.RaftAddress, out var lastChange))
        {
            return false;
        }

        var changesBack = IsSameAddress(lastChange.OldGrpcAddress, newGrpcAddress);
        return changesBack && time.GetElapsedTime(lastChange.Timestamp) < FlappingWindow;
    }

    private void WarnOfSharedRaftAddress(Worker worker, string newGrpcAddress)
    {
        string[] addresses = [worker.GrpcAddress, newGrpcAddress];
        var bothAddresses = string.Join(" and ", addresses.Order(StringComparer.OrdinalIgnoreCase));
        var isNewNotice = notices.Add(
            $"two workers, {bothAddresses}, register with the same raft address {worker.RaftAddress} "
            + $"and are both treated as worker {worker.Id}. {Advice}");
        if (isNewNotice)
        {
            Log.SameAddress(logger, worker.RaftAddress, bothAddresses, worker.Id);
        }
    }

    private static bool IsSameAddress(string first, string second) =>
        first.Equals(second, StringComparison.OrdinalIgnoreCase);

    private readonly record struct AddressChange(string OldGrpcAddress, bool IsReversal, long Timestamp);

    private static partial class Log
    {
        [LoggerMessage(3111, LogLevel.Error,
            "Two workers, {GrpcAddresses}, register with the same raft address {RaftAddress} and are both treated as "
            + "worker {WorkerId}, so requests reach either of them. " + Advice)]
        public static partial void SameAddress(ILogger logger, string raftAddress, string grpcAddresses, ulong workerId);
    }
}
