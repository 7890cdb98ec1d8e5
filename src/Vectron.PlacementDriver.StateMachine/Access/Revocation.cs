namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>The record that a name's certificates and tokens are no longer accepted.</summary>
/// <param name="Name">A name in all roles, such as "tom", or in one role, such as "operator/tom".</param>
/// <param name="IssuedUpToUnixMs">Credentials that were issued at this time or earlier are revoked.</param>
/// <param name="RevokedUnixMs">When the name was last revoked, by the cluster clock.</param>
public sealed record Revocation(string Name, long IssuedUpToUnixMs, long RevokedUnixMs);
