/** The settings of the auth extension. */
import { UsageError } from '#key-value-service/address'
import type { SettingGroup } from '#key-value-service/config/setting-spec'

export interface AuthConfig {
  /** The file with the digest of the operator's token, if the node authenticates clients. */
  readonly operatorFile: string | undefined
}

export const authSettings: SettingGroup<AuthConfig> = {
  name: 'auth',
  specs: {
    operator: {
      value: 'FILE',
      help: "require authentication; FILE contains the SHA-256 of the operator's token (see user operator)",
      scope: 'cluster',
      isPath: true,
      enablesAuthentication: true,
    },
    'disable-authentication': {
      help: 'start without --operator although the data has been served with it; every client gets full access',
      scope: 'cluster',
      disablesAuthentication: true,
    },
  },
  parse({ operator, 'disable-authentication': disable }) {
    if (operator !== undefined && disable !== undefined)
      throw new UsageError('--operator and --disable-authentication contradict each other: give only one')
    return { operatorFile: operator }
  },
}
