namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about revoked names.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Revocations =>
    [
        (MessageCode.NameRevoked, "the certificates and tokens of {0} were revoked"),
        (MessageCode.TooManyRevocations, "the cluster already has {0} revoked names, which is its limit. "
            + "To lock out another, replace the authority, and remove the name's tokens from every node"),
    ];
}
