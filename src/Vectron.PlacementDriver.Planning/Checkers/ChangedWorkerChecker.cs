using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports workers whose location or size has changed. The moves that such a change causes are put on hold for a while,
/// so that an operator can correct a mistake. See <see cref="WorkerChange"/>.
/// </summary>
internal sealed class ChangedWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerChanged;

    public override bool CanBlockMoves => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var snapshot = context.Snapshot;
        var areMovesOnHold = WorkerChange.AreMovesOnHold(snapshot, worker);

        // A former location is recent until a day after the hold. A worker that has moved back has none.
        var formerLocation = worker.LastChange?.FindRecentFormerLocation(snapshot);
        var hasRecentlyRelocated = formerLocation is not null;
        var shouldReport = areMovesOnHold || hasRecentlyRelocated;
        if (!shouldReport)
        {
            return null;
        }

        var change = hasRecentlyRelocated
            ? $"location from {WorkerChange.Describe(formerLocation!)} to {WorkerChange.Describe(worker.Location)}"
            : "location or size";
        var violation = CreateViolation(
            Severity.Warning,
            $"{DescribeWorker(worker)} changed its {change}",
            worker,
            id => "if that is a mistake, restart the worker with its former settings; "
                + ShellCommand.Of("history --worker", id) + " shows them");
        if (!areMovesOnHold)
        {
            return violation;
        }

        var holdEnd = Wording.FormatTime(worker.LastChange!.GetHoldEndUnixMs(snapshot));
        return violation with { Outlook = $"Balancing and the moves that this causes wait until {holdEnd}." };
    }
}
