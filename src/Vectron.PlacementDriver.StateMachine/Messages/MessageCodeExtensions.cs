namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Creates messages from codes.</summary>
internal static class MessageCodeExtensions
{
    /// <summary>Creates a message with arguments, in the order in which its template numbers them.</summary>
    public static CodedMessage With(this MessageCode code, params ReadOnlySpan<MessageArgument> arguments) =>
        new(code, [.. arguments]);
}
