using System.Collections.Immutable;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>
/// Text for an operator, with the commands that it advises. Only <see cref="ShellCommand"/> makes commands, so no name
/// in the text can pass for one. Join the parts with +: an interpolated string keeps only their text.
/// </summary>
public sealed class AdviceText(string text, ImmutableArray<string> commands)
{
    /// <summary>The text, in which each command stands between single quotes.</summary>
    public string Text => text;

    /// <summary>The commands in the order of the text. Each is ready for a POSIX shell.</summary>
    public ImmutableArray<string> Commands => commands;

    /// <summary>The other commands that the text names. The operator may have to complete them.</summary>
    public ImmutableArray<string> OtherCommands { get; init; } = [];

    /// <summary>Converts text that names no command.</summary>
    public static implicit operator AdviceText(string text) => new(text, []);

    /// <summary>Joins two parts.</summary>
    public static AdviceText operator +(AdviceText left, AdviceText right) =>
        new(left.Text + right.Text, [.. left.Commands.Union(right.Commands)])
        {
            OtherCommands = [.. left.OtherCommands.Union(right.OtherCommands)],
        };

    /// <summary>Joins parts, with a separator between them.</summary>
    public static AdviceText Join(string separator, IReadOnlyList<AdviceText> parts) =>
        parts.Count == 0 ? "" : parts.Aggregate((left, right) => left + separator + right);

    /// <summary>Returns the same text, with none of its commands counted as ready.</summary>
    public AdviceText AsTemplate() => new(text, []) { OtherCommands = [.. commands.Union(OtherCommands)] };

    /// <inheritdoc/>
    public override string ToString() => text;
}
