package dev.stator.server.security.signature;

import dev.stator.model.policy.Principal;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated sender of a request.
 *
 * @param accountId twelve digits
 * @param region the one that the request was signed for
 * @param isOperator whether all operators' calls are allowed
 * @param declared null unless the credentials name the caller
 */
public record CallerIdentity(
        String accountId,
        String accessKeyId,
        String region,
        boolean isOperator,
        @Nullable Principal declared) {
    /** The account that access keys share on a server that accepts every key. */
    public static final String ANY_ACCOUNT_ID = "123456789012";

    private static final int ACCOUNT_DIGITS = 12;

    public CallerIdentity(String accountId, String accessKeyId, String region, boolean isOperator) {
        this(accountId, accessKeyId, region, isOperator, null);
    }

    /** Returns whether this is one of the keys that share an account where all are accepted. */
    public boolean namesNoAccount() {
        return accountId.equals(ANY_ACCOUNT_ID)
                && !accessKeyId.equals(accountId)
                && declared == null;
    }

    /** Returns whether an operator's call may be allowed. The router evaluates the policies. */
    public boolean mayOperate() {
        return isOperator || (declared != null && declared.policies() != null);
    }

    /**
     * Returns the caller on a server that accepts every key. A key that is an account number
     * selects that account, so that test suites can run side by side.
     */
    public static CallerIdentity ofAnyKey(String accessKeyId, String region) {
        boolean account =
                accessKeyId.length() == ACCOUNT_DIGITS
                        && accessKeyId.chars().allMatch(c -> c >= '0' && c <= '9');
        return new CallerIdentity(
                account ? accessKeyId : ANY_ACCOUNT_ID, accessKeyId, region, true);
    }
}
