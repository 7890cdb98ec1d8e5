using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>
/// A human-readable message. Usually it is stored as a code with arguments, and turned into text when it is read. It
/// can also be plain text, which is used for operators' comments and by clusters at feature level 1.
/// </summary>
[JsonConverter(typeof(CodedMessageConverter))]
public sealed class CodedMessage : IEquatable<CodedMessage>
{
    private const MessageCode FirstCodeOfLevel3 = MessageCode.CopiesMarked;
    private const MessageCode FirstCodeOfLevel4 = MessageCode.MembersNotHeardSinceMove;
    private const MessageCode FirstCodeOfLevel5 = MessageCode.SecondVoterAlone;
    private const MessageCode FirstCodeOfLevel9 = MessageCode.FreezeDeclared;
    private const MessageCode FirstCodeOfLevel10 = MessageCode.LeaderReportsNoIndex;
    private const MessageCode FirstCodeOfLevel11 = MessageCode.RemovalAwaitsUptime;
    private const MessageCode FirstCodeOfLevel12 = MessageCode.OwnBackupAhead;
    private const MessageCode FirstCodeOfLevel13 = MessageCode.GroupNotVerified;
    private const MessageCode FirstCodeOfLevel14 = MessageCode.CopyGivenUp;

    internal CodedMessage(MessageCode code, ImmutableArray<MessageArgument> arguments)
    {
        Code = code;
        Arguments = arguments;
    }

    private CodedMessage(string text) => Text = text;

    /// <summary>The empty message.</summary>
    public static CodedMessage Empty { get; } = new("");

    /// <summary>Whether the message is empty.</summary>
    public bool IsEmpty => Code is null && Text.Length == 0;

    /// <summary>The message's code; null for a plain-text message.</summary>
    internal MessageCode? Code { get; }

    internal ImmutableArray<MessageArgument> Arguments { get; } = [];

    /// <summary>Plain text; empty when there is a code.</summary>
    internal string Text { get; } = "";

    /// <summary>
    /// Creates a message from plain text, such as an operator's comment or a message that an earlier version stored.
    /// </summary>
    public static CodedMessage FromText(string text) => text.Length == 0 ? Empty : new(text);

    /// <summary>Converts the message to text, which loses its code and arguments.</summary>
    [return: NotNullIfNotNull(nameof(message))]
    public static implicit operator string?(CodedMessage? message) => message?.ToString();

    /// <summary>Converts the message to English text.</summary>
    public override string ToString() => RewordLevel1FreezeReason(EnglishMessages.Table.Render(this));

    /// <summary>Like <see cref="ToString"/>, but quoted names are whole. The caller escapes the text.</summary>
    public string ToStringWithWholeNames() => RewordLevel1FreezeReason(EnglishMessages.WholeNamesTable.Render(this));

    /// <summary>Converts the message to English text, with the commands that it names.</summary>
    public AdviceText ToAdvice() =>
        new(ToString(), []) { OtherCommands = [.. EnglishMessages.Table.FindCommands(this)] };

    /// <summary>Converts the message to text that says what would happen. Plain text stays as it is.</summary>
    public string ToForecast() => ForecastMessages.Table.Render(this);

    /// <inheritdoc/>
    public bool Equals(CodedMessage? other) => other is not null
        && Code == other.Code && Text == other.Text && Arguments.SequenceEqual(other.Arguments);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as CodedMessage);

    /// <inheritdoc/>
    public override int GetHashCode() => Arguments.Aggregate(
        (int)(Code ?? 0) ^ KeyHash.Of(Text).GetHashCode(),
        (hash, argument) => unchecked((hash * 31) + argument.GetHashCode()));

    /// <summary>
    /// Validates plain text. Coded messages are not checked, because their wording may differ between nodes.
    /// </summary>
    internal string? Validate(string field, int maxBytes) => Code is null ? TextRule.Validate(field, Text, maxBytes) : null;

    /// <summary>Whether the message says that a move, a split or a merge was completed.</summary>
    internal bool IndicatesCompletion => Code is null
        ? Level1Messages.SaysCompleted(Text)
        : Code is MessageCode.MoveCompleted or MessageCode.ReshapeCompleted;

    /// <summary>Whether the message has this code, or is the text that a cluster at feature level 1 stored instead.</summary>
    /// <remarks>Stored text is recognized only for a code without arguments.</remarks>
    internal bool HasCode(MessageCode code)
    {
        if (Code is null)
        {
            return Text == Level1Messages.Table.FindTemplate(code);
        }

        return Code == code;
    }

    /// <summary>
    /// Converts the message to the form that is stored at the given feature level. If the message uses a code that does
    /// not exist at that level, the result is plain text.
    /// </summary>
    internal CodedMessage ToFeatureLevel(int featureLevel)
    {
        if (Code is null)
        {
            return this;
        }

        if (featureLevel < Level2.CodedMessages)
        {
            return FromText(Level1Messages.Table.Render(this));
        }

        if (FindFirstUnsupportedCode(featureLevel) is { } firstUnsupported && UsesCodeAtOrAbove(firstUnsupported))
        {
            return FromText(ToString());
        }

        return this;
    }

    // Every cluster starts at feature level 1. If it freezes there, it stores the reason as plain text, in words that
    // must not change but are unclear. So they are replaced when the text is read.
    private static string RewordLevel1FreezeReason(string text) => text.Replace(
        "which this state has not come to yet: it is older than the world",
        "which is unknown here: the workers belong to a state that these nodes lack",
        StringComparison.Ordinal);

    // Codes are declared in the order of the feature levels that added them, so all codes after the result are
    // unsupported too. Returns null if the level supports every code.
    private static MessageCode? FindFirstUnsupportedCode(int featureLevel) => featureLevel switch
    {
        < Level3.MarkedCopies => FirstCodeOfLevel3,
        < Level4.ProvenRemovals => FirstCodeOfLevel4,
        < Level5.FirstPlacement => FirstCodeOfLevel5,
        < Level9.LostStates => FirstCodeOfLevel9,
        < Level10.IndexedSnapshots => FirstCodeOfLevel10,
        < Level11.RepeatedHeartbeats => FirstCodeOfLevel11,
        < Level12.DistinctShardIds => FirstCodeOfLevel12,
        < Level13.DecidingFields => FirstCodeOfLevel13,
        < Level14.KeptDisputes => FirstCodeOfLevel14,
        _ => null,
    };

    private bool UsesCodeAtOrAbove(MessageCode firstCode)
    {
        if (Code is { } code && code >= firstCode)
        {
            return true;
        }

        return Arguments.Any(argument => ArgumentUsesCodeAtOrAbove(argument, firstCode));
    }

    private static bool ArgumentUsesCodeAtOrAbove(MessageArgument argument, MessageCode firstCode)
    {
        if (argument.Message is { } message)
        {
            return message.UsesCodeAtOrAbove(firstCode);
        }

        return argument.IsList && argument.List.Any(item => ArgumentUsesCodeAtOrAbove(item, firstCode));
    }
}
