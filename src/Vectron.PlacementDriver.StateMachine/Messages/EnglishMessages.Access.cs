namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about revoked names.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Revocations =>
    [
        (MessageCode.NameRevoked, "the certificates and tokens of {0} were revoked"),
        (MessageCode.TooManyRevocations, "the cluster already has {0} revoked names, which is its limit. "
            + "To lock out another, replace the authority, and remove the name's tokens from every node"),
        (MessageCode.NameAdmitted, "{0} was admitted, so its new certificates and tokens work"),
        (MessageCode.NameNotRevoked, "'{0}' is not in the list of revoked names: "
            + "give the exact name that 'vectron-pd access revocations' shows"),
        (MessageCode.RevocationsAdopted, "this new cluster took over revoked names ({1} in total) from the backup {0}"),
    ];
}
