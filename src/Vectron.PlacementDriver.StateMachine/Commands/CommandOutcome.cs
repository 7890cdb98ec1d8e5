using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>
/// The result of a command: accepted, or rejected with a reason. A rejection is an ordinary response. A rejected
/// command changes nothing in the state except the cluster clock. However, a rejected heartbeat may also freeze the
/// cluster, if it shows that the cluster's state is older than what the worker knows. A rejected heartbeat or
/// registration may also be recorded as a sign of a lost state.
/// </summary>
public sealed record CommandOutcome
{
    [JsonConstructor]
    internal CommandOutcome(CodedMessage message, ulong id, RejectionReason? reason = null)
    {
        Reason = reason;
        Message = message;
        Id = id;
    }

    /// <summary>Why the command was rejected; null if it was accepted.</summary>
    public RejectionReason? Reason { get; }

    /// <summary>A message for the caller that names the offending value; empty when accepted.</summary>
    public CodedMessage Message { get; }

    /// <summary>
    /// The number that the command returns; 0 when there is none. Usually this is an id that the command created or
    /// found, such as a worker id. But <c>UpdateSettings</c> returns a revision, for example, and <c>MarkCopies</c> a
    /// count.
    /// </summary>
    public ulong Id { get; }

    /// <summary>
    /// Set only for a steady heartbeat, which needs no log entry: the time at which the leader buffered it. The state
    /// does not show such a heartbeat yet.
    /// </summary>
    [SinceLevel(Level4.SuspectWorkers)]
    public long? HeartbeatUnixMs { get; init; }

    /// <summary>
    /// Whether an accepted command changed the state. Null unless its proposal has <see cref="Proposal.By"/>, because
    /// only such a caller is told.
    /// </summary>
    [SinceLevel(Level12.QuietRepeats)]
    public bool? Changed { get; init; }

    /// <summary>Whether the command was accepted.</summary>
    [JsonIgnore]
    public bool IsAccepted => Reason is null;

    /// <summary>Creates the outcome of an accepted command.</summary>
    /// <param name="id">The id that the command created or found; 0 when there is none.</param>
    public static CommandOutcome Accepted(ulong id = 0) => new(CodedMessage.Empty, id);

    /// <summary>Creates the outcome of a rejected command.</summary>
    public static CommandOutcome Rejected(RejectionReason reason, CodedMessage message) => new(message, id: 0, reason);

    /// <summary>Creates the outcome of a rejected command, with a plain text message.</summary>
    public static CommandOutcome Rejected(RejectionReason reason, string message) =>
        Rejected(reason, CodedMessage.FromText(message));

    /// <summary>Converts the outcome to the form that is stored at the given feature level.</summary>
    /// <remarks>
    /// Only the outcomes of log entries are stored, and those have no <see cref="HeartbeatUnixMs"/>. A rejection has no
    /// <see cref="Changed"/>.
    /// </remarks>
    internal CommandOutcome ToStoredForm(int featureLevel)
    {
        var storedMessage = Message.ToFeatureLevel(featureLevel);
        return ReferenceEquals(storedMessage, Message) ? this : new CommandOutcome(storedMessage, Id, Reason);
    }
}
