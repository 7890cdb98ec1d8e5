using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Reports workers whose location or size has changed. The moves that such a change causes are put on hold for a while,
/// so that an operator can correct a mistake. See <see cref="WorkerChange"/>.
/// </summary>
internal sealed class ChangedWorkerChecker : WorkerChecker
{
    public override string Name => "worker-changed";

    public override bool CanBlockMoves => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var snapshot = context.Snapshot;
        var holdsMoves = WorkerChange.HoldsMoves(snapshot, worker);

        // Every change is reported during the hold. A change of location is reported for one more day. The former
        // location is null after that day, if only the size changed, or if the worker has moved back.
        var formerLocation = worker.LastChange?.FindRecentFormerLocation(snapshot);
        if (formerLocation is null && !holdsMoves)
        {
            return null;
        }

        var change = formerLocation is null
            ? "location or size"
            : $"location from {WorkerChange.Describe(formerLocation)} to {WorkerChange.Describe(worker.Location)}";
        var violation = new Violation(
            Severity.Warning,
            $"{DescribeWorker(worker)} changed its {change}",
            "if that is a mistake, restart the worker with its former settings; "
                + InvariantText.Of($"'vectron-pd history --worker {worker.Id}' shows them"));
        if (!holdsMoves)
        {
            return violation;
        }

        var holdEnd = Wording.FormatTime(worker.LastChange!.GetHoldEndUnixMs(snapshot));
        return violation with { Outlook = $"Balancing and the moves that this causes wait until {holdEnd}." };
    }
}
