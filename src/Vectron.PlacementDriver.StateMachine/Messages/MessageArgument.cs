using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>One argument of a message: a whole number, text, another message, or a list of arguments.</summary>
internal readonly struct MessageArgument : IEquatable<MessageArgument>
{
    // A ulong, a negative long, a string, a CodedMessage or an ImmutableArray<MessageArgument>.
    private readonly object? value;

    private MessageArgument(object value) => this.value = value;

    internal CodedMessage? Message => value as CodedMessage;

    /// <summary>The items of a list. If the argument is not a list, the result's <c>IsDefault</c> is true.</summary>
    internal ImmutableArray<MessageArgument> List => value is ImmutableArray<MessageArgument> list ? list : default;

    internal bool IsList => !List.IsDefault;

    internal string? Text => value as string;

    internal ulong? Number => value as ulong?;

    internal long? NegativeNumber => value as long?;

    /// <summary>Converts text, which is stored unchanged.</summary>
    public static implicit operator MessageArgument(string text) => new(text);

    /// <summary>Converts a number, such as an id or a count.</summary>
    public static implicit operator MessageArgument(ulong number) => new(number);

    /// <summary>
    /// Converts a number, such as a duration. Unless it is negative, it is kept as a ulong, so that 5L equals 5UL.
    /// </summary>
    public static implicit operator MessageArgument(long number) => number < 0 ? new(number) : new((ulong)number);

    /// <summary>Converts a number, such as a count.</summary>
    public static implicit operator MessageArgument(int number) => (long)number;

    /// <summary>
    /// Converts a nested message. A plain-text message becomes a text argument, so that the argument stays the same
    /// after it is serialized and read back.
    /// </summary>
    public static implicit operator MessageArgument(CodedMessage message) => message.Code is null ? new(message.Text) : new(message);

    /// <summary>Converts a list of ids.</summary>
    public static implicit operator MessageArgument(ImmutableArray<ulong> numbers) =>
        new(ImmutableArray.CreateRange(numbers, number => (MessageArgument)number));

    /// <summary>Converts a list of names.</summary>
    public static implicit operator MessageArgument(ImmutableArray<string> texts) =>
        new(ImmutableArray.CreateRange(texts, text => (MessageArgument)text));

    /// <summary>Converts a list of arguments of any kind.</summary>
    public static implicit operator MessageArgument(ImmutableArray<MessageArgument> list) => new(list);

    /// <inheritdoc/>
    public bool Equals(MessageArgument other)
    {
        if (IsList)
        {
            return other.IsList && List.SequenceEqual(other.List);
        }

        return Equals(value, other.value);
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is MessageArgument other && Equals(other);

    /// <inheritdoc/>
    /// <remarks>The hash code of a string is banned here, because it differs in each process.</remarks>
    public override int GetHashCode() => KeyHash.Of(ToString()).GetHashCode();

    /// <summary>The argument as text.</summary>
    public override string ToString()
    {
        if (IsList)
        {
            return string.Join(", ", List);
        }

        return Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
    }

    /// <summary>Compares values.</summary>
    public static bool operator ==(MessageArgument left, MessageArgument right) => left.Equals(right);

    /// <summary>Compares values.</summary>
    public static bool operator !=(MessageArgument left, MessageArgument right) => !left.Equals(right);
}
