using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>Reads the id or Raft address by which an operator names a pool's member.</summary>
internal sealed class MemberReference(PlacementDraft draft)
{
    private readonly ILookup<string, Worker> byRaftAddress =
        FindOwners(draft).ToLookup(worker => worker.RaftAddress, StringComparer.OrdinalIgnoreCase);

    private readonly ILookup<string, Worker> byGrpcAddress =
        FindOwners(draft).ToLookup(worker => worker.GrpcAddress, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns an error message; null for an id or an address.</summary>
    public static string? Validate(string text) => ParseId(text) is null && AddressRule.Validate("", text) is not null
        ? $"worker {QuotedText.Of(text)} must be an id, or a raft address as host:port"
        : null;

    /// <summary>Returns null if the text is no id.</summary>
    public static ulong? ParseId(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;

    /// <summary>Says why the text names no possible member; null if it does.</summary>
    /// <param name="text">An id or an address.</param>
    /// <param name="isLeaving">Whether it is for the default pool. A mistaken member must be able to leave.</param>
    public CommandOutcome? FindRefusal(string text, bool isLeaving)
    {
        var worker = FindWorker(text);
        if (worker is null && ParseId(text) is { } id)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(id));
        }

        var isMember = draft.FindPoolAt(text) is not null;
        CodedMessage? refusal = worker switch
        {
            // Another worker may have its address by now.
            { IsRetired: true } => MessageCode.RetiredWorkerInNoPool.With(worker.Id, worker.RaftAddress),
            { IsSearchOnly: true } when !isLeaving => MessageCode.SearchOnlyWorkerInNoPool.With(worker.Id),
            null when !isMember && byGrpcAddress[text].FirstOrDefault() is { } meant =>
                MessageCode.MemberNamedByGrpcAddress.With(text, meant.Id, meant.RaftAddress),
            _ => null,
        };
        return refusal is null ? null : CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
    }

    /// <summary>The Raft address of a reference that is not refused.</summary>
    public string GetAddress(string text) => FindWorker(text)?.RaftAddress ?? text;

    /// <summary>The worker that owns a Raft address; null for none.</summary>
    public Worker? FindWorkerAt(string address) => byRaftAddress[address].FirstOrDefault();

    private static IEnumerable<Worker> FindOwners(PlacementDraft draft) =>
        draft.AllWorkers.Concat(draft.AllAbsentWorkers.Select(absent => absent.Worker)).Where(each => !each.IsRetired);

    private Worker? FindWorker(string text) =>
        ParseId(text) is { } id ? draft.FindWorker(id) ?? draft.FindAbsentWorker(id)?.Worker : FindWorkerAt(text);
}
