using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>Estimates the heap that an event takes, in bytes. Some events quote long texts and lists.</summary>
internal static class HistoryEntrySize
{
    // Enough for any ordinary event, so that the size of the next one is known in advance.
    private const long MinBytes = 600;

    // The entry, and its node in the list.
    private const long BytesPerEntry = 128;

    // These include the reference to the object.
    private const long BytesPerMessage = 56;
    private const long BytesPerList = 56;
    private const long BytesPerText = 40;
    private const long BytesPerNumber = 32;

    public static long Of(HistoryEntry entry) =>
        Math.Max(MinBytes, BytesPerEntry + Of(entry.Collection) + Of(entry.By ?? "") + Of(entry.Text))
        + Of(entry.Place ?? "")
        + (sizeof(ulong) * (entry.ShardIds?.Length ?? 0))
        + OutageNames.EstimateBytes(entry);

    private static long Of(string text) => text.Length == 0 ? 0 : BytesPerText + (sizeof(char) * text.Length);

    private static long Of(CodedMessage message) => BytesPerMessage + Of(message.Text) + Of(message.Arguments);

    private static long Of(ImmutableArray<MessageArgument> arguments) => BytesPerList + arguments.Sum(Of);

    private static long Of(MessageArgument argument) => argument switch
    {
        { Text: { } text } => Of(text),
        { Message: { } message } => Of(message),
        { IsList: true } => Of(argument.List),
        _ => BytesPerNumber,
    };
}
