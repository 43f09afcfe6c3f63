/**
 * What the payments and the answers say about a seat. The box office's own variables may have any name and any value,
 * so the picture claims nothing about them.
 */
import type { Guest, State } from './shots.ts'

/** `paying` lasts while the bank is being called, and `paid` until the customer receives `booked`. */
type Stage = 'asked' | 'paying' | 'paid' | 'booked'

interface SeatView {
  readonly people: readonly { readonly order: string; readonly stage: Stage }[]
  readonly label: string
  /** Whether two customers have or pay for the seat, or one has paid and then been refused or given up. */
  readonly isBad: boolean
}

export function seatAt({ guests, charges }: State, seat: string): SeatView {
  const own = guests.filter((guest) => guest.seat === seat)
  const all = own.flatMap((guest) => {
    const stage = stageOf(guest, charges)
    return stage ? [{ order: guest.order, stage }] : []
  })
  const buyers = all.filter(({ stage }) => stage !== 'asked')
  if (buyers.length > 1) return { people: buyers, label: `× ${buyers.length}`, isBad: true }
  const refusal = own.findLast(({ answer }) => answer === 'held' || answer === 'taken')?.answer
  return {
    people: buyers.length > 0 ? buyers : all,
    label: buyers[0]?.stage ?? refusal ?? all[0]?.stage ?? '',
    isBad: own.some(({ hasPaid, hasBooked, answer }) => hasPaid && !hasBooked && answer !== ''),
  }
}

function stageOf({ order, hasBooked, hasPaid, answers }: Guest, charges: State['charges']): Stage | undefined {
  if (hasBooked) return 'booked'
  if (hasPaid) return 'paid'
  if (charges.some((charge) => charge.order === order)) return 'paying'
  return answers === 0 ? 'asked' : undefined
}
