namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The access rule for a method or path.</summary>
/// <param name="Roles">The allowed roles.</param>
/// <param name="Audited">Whether each call goes to the audit log.</param>
internal sealed record AccessRule(Role Roles, bool Audited = false)
{
    /// <summary>Whether anonymous callers are allowed.</summary>
    public bool IsOpen => Roles.HasFlag(Role.Anyone);

    /// <summary>Whether a role is allowed.</summary>
    public bool Admits(Role role) => (Roles & role) != Role.None;
}
